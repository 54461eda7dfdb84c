/** Lets a story inspect the thread in which it is made. */
import { Session, url } from "node:inspector";
import process from "node:process";

let isOwnThread = false;

/** Declares that seatrial has started this thread, so that no test runner measures its coverage. */
export function claimThread(): void {
  isOwnThread = true;
}

/**
 * Whether an {@link Inspector} disturbs nobody. The end of a debugging session discards V8's coverage counters, and
 * each of its pauses would also stop an attached debugger.
 */
export function mayInspect(): boolean {
  return isOwnThread && !process.env["NODE_V8_COVERAGE"] && url() === undefined;
}

/** A session of V8's inspector in the inspected thread. */
export class Inspector extends Session {
  constructor() {
    super();
    this.connect();
  }

  /** Sends a command. A session in the inspected thread gets its answer at once. */
  ask<Result>(method: string, parameters: object = {}): Result {
    let failure: Error | null = null;
    let answer: unknown;
    this.post(method, parameters, (error, result) => {
      failure = error;
      answer = result;
    });
    if (failure !== null) throw failure;
    return answer as Result;
  }
}
