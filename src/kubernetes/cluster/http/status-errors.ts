import { notSupported } from "../../../../models/apiserver/kinds/fields.ts";
import type { FieldError } from "../../../../models/apiserver/strategy.ts";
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
export function invalidOption(options: string, error: FieldError): StatusError {
  return new StatusError(invalid("", `${options}.meta.k8s.io`, "", [error]));
}

export function isDryRun(values: readonly string[]): boolean {
  const wrong = values.find((value) => value !== "All");
  if (wrong !== undefined) throw invalidOption("CreateOptions", notSupported("dryRun", wrong, ["All"]));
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
