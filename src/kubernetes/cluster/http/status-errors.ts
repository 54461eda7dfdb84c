import type { Status } from "../../../../models/machinery/api.ts";
import { badRequest, invalid } from "../../../../models/machinery/status.ts";

/** Thrown to reject an invalid request with the given status. */
export class StatusError extends Error {
  readonly status: Status;

  constructor(status: Status) {
    super(status.message);
    this.status = status;
  }
}

/**
 * Returns the error for an invalid request option. `options` names the type of the options: `DeleteOptions`,
 * `PatchOptions`, …
 */
export function invalidOption(options: string, field: string, reason: string, message: string): StatusError {
  return new StatusError(invalid("", `${options}.meta.k8s.io`, "", [{ field, reason, message }]));
}

export function notSupported(
  options: string,
  field: string,
  value: unknown,
  supported: readonly string[],
): StatusError {
  const values = supported.map((one) => JSON.stringify(one)).join(", ");
  const message = `Unsupported value: ${JSON.stringify(value)}: supported values: ${values}`;
  return invalidOption(options, field, "FieldValueNotSupported", message);
}

export function isDryRun(values: readonly string[]): boolean {
  const wrong = values.find((value) => value !== "All");
  if (wrong !== undefined) throw notSupported("CreateOptions", "dryRun", wrong, ["All"]);
  return values.length > 0;
}

export function isTrue(text: string | null): boolean {
  return text === "true" || text === "1";
}

export function integerParameter(text: string): number {
  if (!/^-?\d{0,15}$/.test(text))
    throw new StatusError(badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`));
  // Nobody can ask for less than nothing.
  return Math.max(0, Number(text));
}
