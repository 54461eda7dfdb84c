import { parseValue } from "../manifests/documents.ts";
import { fromProtobuf } from "./protobuf.ts";

/** The types of bodies that objects may have. */
export const BODY_TYPES = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];

/** The most that a request may send (apiserver server/config.go, MaxRequestBodyBytes). */
export const BODY_BYTES_MAX = 3 * 1024 * 1024;
/** Go reads 10,000 levels. The models recurse over objects, and would exhaust the stack. */
const DEPTH_MAX = 1000;

/**
 * The content of a body.
 *
 * @param body one character for each byte
 * @throws Error if it is malformed, or nested too deeply
 */
export function parseBody(body: string, type: string): unknown {
  const content = contentOf(Buffer.from(body, "latin1"), type);
  if (isDeeperThan(content, DEPTH_MAX)) throw new Error(`seatrial reads at most ${DEPTH_MAX} nested levels`);
  return content;
}

function contentOf(bytes: Buffer, type: string): unknown {
  if (type === "application/vnd.kubernetes.protobuf") return fromProtobuf(bytes);
  const text = bytes.toString("utf8");
  // The way through JSON also separates the values that aliases share.
  return JSON.parse(type.endsWith("yaml") ? JSON.stringify(parseValue(text)) : text);
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => isDeeperThan(inner, levels - 1));
}
