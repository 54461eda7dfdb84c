import { parseValue } from "../manifests/documents.ts";
import { fromProtobuf } from "./protobuf.ts";

/** Fields with microseconds. All other times of the API have whole seconds. */
const WITH_FRACTIONS = ["renewTime", "acquireTime", "eventTime", "lastObservedTime"];

/** The types of bodies that objects may have. */
export const BODY_TYPES = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];

/**
 * The content of a body. Clients may send times with fractions of a second, which the API server drops
 * (apimachinery meta/v1/time.go).
 *
 * @param body one character for each byte
 */
export function parseBody(body: string, type: string): unknown {
  const bytes = Buffer.from(body, "latin1");
  if (type === "application/vnd.kubernetes.protobuf") return fromProtobuf(bytes);
  const text = bytes.toString("utf8");
  // The way through JSON also separates the values that aliases share.
  return JSON.parse(type.endsWith("yaml") ? JSON.stringify(parseValue(text)) : text, withoutFractions);
}

function withoutFractions(key: string, value: unknown): unknown {
  if (typeof value !== "string" || !/(Time|Timestamp)$/.test(key) || WITH_FRACTIONS.includes(key)) return value;
  return value.replace(/^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.\d+Z$/, "$1Z");
}
