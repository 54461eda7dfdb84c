import type { Debugger, Session } from "node:inspector";
import { createRequire } from "node:module";

export type Frame = Debugger.CallFrame & { readonly canBeRestarted?: boolean };

type OnPause = (frames: readonly Frame[], isAtBreakpoint: boolean) => void;

/** V8's debugger for the thread that uses it. All commands and events are synchronous. */
export class OwnDebugger {
  readonly #session: Session = new (createRequire(import.meta.url)("node:inspector").Session)();
  #breakpoints: { readonly id: string; readonly rank: number }[] = [];
  /** The ids of the loaded scripts, by the hash of their source. */
  readonly #scripts = new Map<string, readonly string[]>();

  /** @param onPause is called with the stack, the innermost frame first. The pause lasts while other threads are connected */
  constructor(onPause: OnPause) {
    this.#session.connect();
    this.#session.on("Debugger.paused", ({ params }) => {
      onPause(params.callFrames, Boolean(params.hitBreakpoints?.length));
    });
    this.#session.on("Debugger.scriptParsed", ({ params: { url, hash, scriptId } }) => {
      if (url !== "") this.#scripts.set(hash, [...(this.#scripts.get(hash) ?? []), scriptId]);
    });
    this.#post("Debugger.enable");
  }

  /** Ends a pause that lasts because other threads are connected. */
  resume(): void {
    this.#post("Debugger.resume");
  }

  /** Returns the places for breakpoints in a running function, in source order, for each loaded copy of its file. */
  locationsIn(site: NodeJS.CallSite): readonly (readonly Debugger.Location[])[] {
    type Answer = Debugger.GetPossibleBreakpointsReturnType;
    const lineNumber = site.getEnclosingLineNumber()! - 1;
    const columnNumber = site.getEnclosingColumnNumber()! - 1;
    return (this.#scripts.get(site.getScriptHash()) ?? []).map((scriptId) => {
      const range = { start: { scriptId, lineNumber, columnNumber }, restrictToFunction: true };
      return this.#post<Answer>("Debugger.getPossibleBreakpoints", range)?.locations ?? [];
    });
  }

  setBreakpoint(location: Debugger.Location, rank = 0): void {
    const answer = this.#post<Debugger.SetBreakpointReturnType>("Debugger.setBreakpoint", { location });
    if (answer !== undefined) this.#breakpoints.push({ id: answer.breakpointId, rank });
  }

  /** Removes the breakpoints from a rank on. */
  removeBreakpoints(rankMin = 0): void {
    for (const { id, rank } of this.#breakpoints)
      if (rank >= rankMin) this.#post("Debugger.removeBreakpoint", { breakpointId: id });
    this.#breakpoints = this.#breakpoints.filter(({ rank }) => rank < rankMin);
  }

  /**
   * Makes the restart of a frame take effect as soon as this pause ends, and not at the next statement, which an empty
   * loop lacks. A restart must follow, because only the restarted frame stops the termination.
   */
  terminateAfterPause(): void {
    this.#post("Debugger.resume", { terminateOnResume: true });
  }

  /** Returns undefined if V8 refuses the command. */
  #post<Answer>(method: string, params: object = {}): Answer | undefined {
    let answer: Answer | undefined;
    this.#session.post(method, params, (error, result) => {
      if (error === null) answer = result as Answer;
    });
    return answer;
  }
}
