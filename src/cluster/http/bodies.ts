import { parseValue } from "../manifests/documents.ts";
import { fromProtobuf } from "./protobuf.ts";

/** The types of bodies that objects may have. */
export const BODY_TYPES = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];

/**
 * The content of a body.
 *
 * @param body one character for each byte
 */
export function parseBody(body: string, type: string): unknown {
  const bytes = Buffer.from(body, "latin1");
  if (type === "application/vnd.kubernetes.protobuf") return fromProtobuf(bytes);
  const text = bytes.toString("utf8");
  // The way through JSON also separates the values that aliases share.
  return JSON.parse(type.endsWith("yaml") ? JSON.stringify(parseValue(text)) : text);
}
