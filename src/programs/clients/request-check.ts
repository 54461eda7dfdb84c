import { isObject } from "../../../models/kernel/index.ts";
import { quoteValue } from "../../engine/narration/text.ts";

const FIELDS = ["method", "path", "headers", "body"];

/**
 * Returns the reason why a value is not a valid HTTP request, or null if it is valid. Without this check, an invalid
 * request would count as an unanswered one.
 */
export function requestErrorOf(request: unknown): string | null {
  if (!isObject(request) || typeof request["then"] === "function")
    return `expected a request such as { method: "POST", path: "/orders" }, not ${quoteValue(request)}`;
  const unknown = Object.keys(request).find((key) => !FIELDS.includes(key));
  if (unknown !== undefined) return `a request has no field ${quoteValue(unknown)}; expected ${FIELDS.join(", ")}`;
  const { path = "/" } = request;
  if (typeof path !== "string" || /[^\u0021-\u00ff]/.test(path))
    return `the path ${quoteValue(path)} cannot be sent: escape its parts with encodeURIComponent`;
  return null;
}
