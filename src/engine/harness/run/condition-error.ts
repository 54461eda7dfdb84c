/** An error in a user's condition, such as returning a promise. It is neither a violation nor a bug in seatrial. */
export class ConditionError extends Error {
  override readonly name: string = "ConditionError";
}

/** A condition that does not return. */
export class EndlessConditionError extends ConditionError {
  override readonly name = "EndlessConditionError";
}

/** A condition that asks for something that does not exist. Further runs would repeat it, so it ends the campaign. */
export class UnknownNameError extends ConditionError {
  override readonly name = "UnknownNameError";

  /** @param place the user's line, which is the only frame of the stack */
  constructor(message: string, place: string | null) {
    super(message);
    withPlace(this, place);
  }
}

/** A breach of the machine contract by a user's machine, such as an invalid effect or hidden state. */
export class ContractError extends ConditionError {
  override readonly name = "ContractError";
}

/**
 * A violation that can be called neither new nor known, because the fix of a finding that may explain it does not apply
 * or throws. Its run is undecided.
 */
export class FixError extends Error {
  override readonly name = "FixError";
  /** The frames would only show seatrial's own code. */
  override readonly stack = `FixError: ${this.message}`;
}

/** The known finding that may explain a violation is a record without a fix, and matches it only in part. */
export class DoubtError extends FixError {}

/** An error that ended a run, as plain data that can cross threads and be stored. */
export interface RunError {
  /** The error's name and message, followed by its stack. */
  readonly message: string;
  /** The `name` of the error, such as `ConditionError`. */
  readonly errorName?: string;
}

/** An error that a task threw in another thread. Its message describes the original error. */
export class TaskError extends Error {
  readonly errorName: string;

  constructor(message: string, errorName: string) {
    // The message of a FixError is a reason for the user, and needs no name of a class.
    super(message.replace(/^FixError: /, ""));
    this.errorName = errorName;
  }
}

/** Returns the `name` of a thrown value, or that of the original error if it comes from a task. */
export function errorNameOf(error: unknown): string {
  return error instanceof TaskError ? error.errorName : error instanceof Error ? error.name : "Error";
}

/** Whether a run ended with a {@link ContractError}. */
export function isContractError({ errorName }: RunError): boolean {
  return errorName === "ContractError";
}

/** Whether a run ended with an {@link UnknownNameError}. */
export function isUnknownName({ errorName }: RunError): boolean {
  return errorName === "UnknownNameError";
}

/** Whether a run ended with an {@link EndlessConditionError}, or {@link isUnstoppableCall}. */
export function isEndlessCondition(error: RunError): boolean {
  return error.errorName === "EndlessConditionError" || isUnstoppableCall(error);
}

/** Whether a run has ended its worker, because an endless call could not be stopped in any other way. */
export function isUnstoppableCall({ errorName, message }: RunError): boolean {
  return errorName === "WorkerDeath" && message.includes("does not return, and cannot be stopped");
}

/** Whether the user's code has ended the worker of a run with `process.exit`. */
export function isExitCall({ errorName, message }: RunError): boolean {
  return errorName === "WorkerDeath" && message.includes("which would end the test");
}

/** Whether an error ends its campaign, because further runs would repeat it, or would each cost a new worker. */
export function endsCampaign(error: RunError): boolean {
  return isUnknownName(error) || isUnstoppableCall(error) || isExitCall(error);
}

/** Whether a run has filled its worker's heap. The cause may be the user's code as well as seatrial. */
export function isOutOfMemory({ errorName, message }: RunError): boolean {
  return errorName === "WorkerDeath" && message.includes("memory limit");
}

export const OUT_OF_MEMORY_REMEDY =
  "Look for data that the tested code keeps for ever, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES";

/** Whether a run ended with a {@link ConditionError} of any kind. */
export function isConditionError(error: RunError): boolean {
  return (
    error.errorName === "ConditionError" || isContractError(error) || isEndlessCondition(error) || endsCampaign(error)
  );
}

/** Returns the one kind under which reports list an error. */
export function kindOfError(error: RunError) {
  if (isContractError(error)) return "contract";
  if (isUnstoppableCall(error)) return "loop";
  if (isExitCall(error)) return "exit";
  if (isConditionError(error)) return "condition";
  return isOutOfMemory(error) ? "memory" : "internal";
}

/** Replaces an error's stack, which shows only seatrial's functions, by the place of the mistake if that is known. */
export function withPlace<E extends Error>(error: E, place: string | null = null): E {
  return Object.assign(error, { stack: `${error}${place === null ? "" : `\n    at ${place}`}` });
}
