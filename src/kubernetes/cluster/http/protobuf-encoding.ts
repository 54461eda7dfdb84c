/** Writes objects of built-in kinds as protobuf; `protobuf.ts` reads them. One character is one byte. */
import { parseDuration } from "../../../../models/kernel/duration.ts";
import { UNIX_EPOCH_US, wallOf } from "../../../../models/machinery/time.ts";
import { type FieldType, type Struct, structNamed, structOfKind } from "../../../../models/machinery/types/index.ts";
import { toGoJson } from "./http.ts";
import { EITHER, MAGIC } from "./protobuf.ts";
import { bytesField, doubleField, integerField, textField } from "./protobuf-writer.ts";

export const PROTOBUF = "application/vnd.kubernetes.protobuf";

type Loose = Readonly<Record<string, unknown>>;

/** Encodes an object, a list or a status, given in its JSON form, as protobuf. */
export function toProtobuf(content: object): string {
  const { apiVersion, kind, metadata = {}, items } = content as Loose & { apiVersion: string; kind: string };
  let raw: string;
  if (kind.endsWith("List") && Array.isArray(items)) {
    const struct = structOfKind(apiVersion, kind.slice(0, -"List".length))!;
    const parts = items.map((item) => bytesField(2, messageOf(struct, item)));
    raw = bytesField(1, messageOf(structNamed("meta.v1.ListMeta"), metadata as Loose)) + parts.join("");
  } else {
    const struct = kind === "Status" ? structNamed("meta.v1.Status") : structOfKind(apiVersion, kind)!;
    raw = messageOf(struct, content as Loose);
  }
  return (
    String.fromCharCode(...MAGIC) + bytesField(1, textField(1, apiVersion) + textField(2, kind)) + bytesField(2, raw)
  );
}

/** Encodes a watch event as a protobuf frame, prefixed with its length in four bytes (apimachinery util/framer). */
export function toProtobufFrame(type: string, object: object): string {
  const event = textField(1, type) + bytesField(2, bytesField(1, toProtobuf(object)));
  return String.fromCharCode(...[24, 16, 8, 0].map((shift) => (event.length >>> shift) & 255)) + event;
}

function messageOf(struct: Struct, object: Loose): string {
  let bytes = "";
  for (const [number, field] of struct.numbers) {
    if ("fields" in field) {
      bytes += bytesField(number, messageOf(field, object));
      continue;
    }
    const value = object[field.name];
    if (value === undefined || value === null) continue;
    const isEither = struct.name === "JSONSchemaProps" && EITHER.includes(field.name);
    bytes += isEither ? bytesField(number, eitherOf(struct, field.name, value)) : fieldOf(number, field.type, value);
  }
  return bytes;
}

/**
 * Encodes a schema keyword that can have one of two types, such as a boolean or a schema. A stored schema never has a
 * list as `items`, and has no `dependencies`, so those cases are not handled.
 */
function eitherOf(schema: Struct, name: string, value: unknown): string {
  if (name === "items") return bytesField(1, messageOf(schema, value as Loose));
  if (typeof value === "boolean") return integerField(1, value);
  return integerField(1, true) + bytesField(2, messageOf(schema, value as Loose));
}

function fieldOf(number: number, type: FieldType, value: unknown): string {
  switch (type.kind) {
    case "struct":
      return bytesField(number, messageOf(type.of, value as Loose));
    case "list":
      return (value as readonly unknown[]).map((item) => fieldOf(number, type.of, item)).join("");
    case "map": {
      // A list as a value of a map is a message with the one field `items`.
      const inner = (one: unknown) =>
        type.of.kind === "list" ? bytesField(2, fieldOf(1, type.of, one)) : fieldOf(2, type.of, one);
      return Object.entries(value as Loose)
        .map(([key, one]) => bytesField(number, textField(1, key) + inner(one)))
        .join("");
    }
    case "basic":
      return basicOf(number, type.name, value);
  }
}

function basicOf(number: number, name: string, value: unknown): string {
  switch (name) {
    case "string":
      return textField(number, value as string);
    case "bytes":
      return bytesField(number, Buffer.from(value as string, "base64").toString("latin1"));
    case "bool":
    case "int32":
    case "int64":
      return integerField(number, value as number);
    case "float64":
      return doubleField(number, value as number);
    case "Quantity":
      return bytesField(number, textField(1, String(value)));
    case "IntOrString":
      return bytesField(
        number,
        typeof value === "string" ? integerField(1, 1) + textField(3, value) : integerField(2, value as number),
      );
    case "Time":
    case "MicroTime":
      return bytesField(number, timestampOf(value as string));
    case "Duration":
      return bytesField(number, integerField(1, Math.round((Number(parseDuration(value as string)) || 0) * 1e9)));
    default:
      return bytesField(number, textField(1, toGoJson(value)));
  }
}

function timestampOf(time: string): string {
  const us = wallOf(time) - UNIX_EPOCH_US;
  if (Number.isNaN(us)) return "";
  const seconds = Math.floor(us / 1_000_000);
  return integerField(1, seconds) + integerField(2, (us - seconds * 1_000_000) * 1000);
}
