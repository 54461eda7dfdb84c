/**
 * Encodes OpenAPI 2 as protobuf, as client-go requests it: the message `Document` of gnostic's OpenAPIv2.proto. Bytes
 * are held in strings, one character per byte.
 */
import { bytesField, doubleField, integerField, textField } from "../protobuf-writer.ts";
import type { JsonSchema } from "./openapi-schemas.ts";

export const OPENAPI_PROTOBUF = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

type Write = (value: never) => string;

/**
 * Returns an encoder for a protobuf message. `fields` holds the encoder of each field by its JSON name; `extensions` is
 * the field number for names that begin with `x-`.
 */
function message(fields: Readonly<Record<string, Write>>, extensions = 0): (object: JsonSchema) => string {
  return (object) =>
    Object.entries(object)
      .map(([name, value]) => {
        if (name.startsWith("x-")) return bytesField(extensions, textField(1, name) + any(2)(value));
        return fields[name]?.(value as never) ?? "";
      })
      .join("");
}

const text = (number: number) => (value: string) => textField(number, value);
const integer = (number: number) => (value: number) => integerField(number, value);
const double = (number: number) => (value: number) => doubleField(number, value);
/** Returns an encoder for a field with an arbitrary value. The format expects YAML, of which JSON is a subset. */
const any = (number: number) => (value: unknown) => bytesField(number, textField(2, JSON.stringify(value)));
const each = (write: Write) => (values: readonly never[]) => values.map(write).join("");

/**
 * Returns an encoder that writes a map as field `number`: a message whose repeated field `entries` holds the name-value
 * pairs.
 */
function named(number: number, entries: number, write: (value: JsonSchema) => string): Write {
  return (map: Readonly<Record<string, JsonSchema>>) => {
    const all = Object.entries(map).map(([name, one]) =>
      bytesField(entries, textField(1, name) + bytesField(2, write(one))),
    );
    return bytesField(number, all.join(""));
  };
}

const schema: (object: JsonSchema) => string = message(
  {
    $ref: text(1),
    format: text(2),
    title: text(3),
    description: text(4),
    default: any(5),
    multipleOf: double(6),
    maximum: double(7),
    exclusiveMaximum: integer(8),
    minimum: double(9),
    exclusiveMinimum: integer(10),
    maxLength: integer(11),
    minLength: integer(12),
    pattern: text(13),
    maxItems: integer(14),
    minItems: integer(15),
    maxProperties: integer(17),
    minProperties: integer(18),
    required: each(text(19)),
    enum: each(any(20)),
    additionalProperties: (value: JsonSchema | boolean) =>
      bytesField(21, typeof value === "boolean" ? integerField(2, value) : bytesField(1, schema(value))),
    type: (value: string) => bytesField(22, textField(1, value)),
    items: (value: JsonSchema) => bytesField(23, bytesField(1, schema(value))),
    properties: named(25, 1, (one) => schema(one)),
    example: any(30),
  },
  31,
);

const query = message({ in: text(2), name: text(4), type: text(6) });

/**
 * Encodes the parameters of an operation, which are all query parameters. The nested messages are ParametersItem,
 * Parameter, NonBodyParameter and QueryParameterSubSchema.
 */
const parameters = each((one: JsonSchema) => bytesField(8, bytesField(1, bytesField(2, bytesField(3, query(one))))));

const operation = (number: number) => (value: JsonSchema) => bytesField(number, message({ parameters }, 13)(value));

export const openapiProtobuf: (document: JsonSchema) => string = message({
  swagger: text(1),
  info: (info: JsonSchema) => bytesField(2, message({ title: text(1), version: text(2) })(info)),
  paths: named(
    8,
    2,
    message({ get: operation(2), put: operation(3), post: operation(4), delete: operation(5), patch: operation(8) }),
  ),
  definitions: named(9, 1, schema),
});
