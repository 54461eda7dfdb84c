/** An error in a user's condition, such as returning a promise. It is neither a violation nor a bug in seatrial. */
export class ConditionError extends Error {
  override readonly name = "ConditionError";
}

/** Whether the message of a run's error describes a {@link ConditionError}. Errors cross threads and files as text. */
export function isConditionError(message: string): boolean {
  return /^(?:[^\n]*?: )?ConditionError: /.test(message);
}
