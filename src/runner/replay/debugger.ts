/** Makes the run of `replay` in the main thread, where a debugger can stop it. */
import inspector from "node:inspector";
import process from "node:process";
import type { Variant } from "../../engine/harness/edits/variant.ts";
import { formatCount, pluralize } from "../../engine/narration/numbers.ts";
import { printable } from "../../engine/narration/text.ts";
import type { BeforeEvent } from "../../engine/simulator/trace.ts";
import { UsageError } from "../files/usage-error.ts";
import { warn } from "../files/writing.ts";
import { compileForPackage, separateChunks } from "../loader/hooks/chunks.ts";
import { acceptEdits } from "../loader/hooks/edits.mjs";
import { isCheckout } from "../loader/hooks/typescript.mjs";
import { PatchedSuites } from "../loader/patched-suites.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { ViolationAttributor } from "../tasks/attribution.ts";
import { type ReplayResult, type ReplayTask, replayScenario } from "../tasks/replay.ts";

/** A `debugger` statement that takes less time than this has not paused, so no debugger is attached. */
const PAUSE_MS_MIN = 2;

/** A debugged replay. Create it before any suite is loaded, because it registers module hooks. */
export class DebugSession {
  readonly #breakAt: number | undefined;
  #lastEvent = 0;

  /** @throws UsageError if there is no inspector yet, and its port is taken */
  constructor(breakAt: number | undefined) {
    this.#breakAt = breakAt;
    if (inspector.url() === undefined) {
      inspector.open(process.debugPort, "127.0.0.1");
      if (inspector.url() === undefined)
        throw new UsageError(
          `the debugger's port ${process.debugPort} cannot be opened; choose another with NODE_OPTIONS=--inspect-port=PORT`,
        );
      waitForDebugger();
    }
    // The kernel is loaded already.
    if (!isCheckout) separateChunks(/^(?:models\/(?!kernel\/)|properties\/)/, compileForPackage);
    acceptEdits();
  }

  /** Returns the function that makes the run, for the suites of these modules. */
  replayFunction({ modules, real }: Variant): (task: ReplayTask) => Promise<ReplayResult> {
    return async (task) => {
      const suite = await new ViolationAttributor(
        new PatchedSuites(modules, real),
        task.suite,
        [],
        task.bug ?? null,
      ).suite();
      // An audit repeats the run and its calls, so each breakpoint would be hit several times.
      if (suite.isAudited === true) warn("seatrial: a debugged run is not audited for state outside the machine");
      return outsidePromiseJobs(suite, () =>
        replayScenario({ ...suite, isAudited: false }, { ...task, namesCalls: false, beforeEvent: this.#beforeEvent }),
      );
    };
  }

  /** @throws UsageError if the run has ended before the requested event */
  assertStopped(): void {
    if (this.#breakAt === undefined || this.#lastEvent >= this.#breakAt) return;
    throw new UsageError(`--break-at ${this.#breakAt}: the run has only ${pluralize(this.#lastEvent, "event")}`);
  }

  readonly #beforeEvent: BeforeEvent = (event, atUs, process, input) => {
    this.#lastEvent = event;
    if (event !== this.#breakAt) return;
    const step = input === null ? "goes on after a sync or a delay" : `takes a ${input.kind} input`;
    const what = process === null ? "an action of the scenario" : `${process.id} ${step}`;
    warn(printable(`seatrial: stops before event ${formatCount(event)} at ${(atUs / 1e6).toFixed(3)} s: ${what}`));
    // `node --inspect` does not wait for a debugger, and Node.js does not say whether one is attached.
    if (stopBefore(event, process?.id, process?.state, input)) return;
    waitForDebugger();
    stopBefore(event, process?.id, process?.state, input);
  };
}

/** Pauses in the debugger, which shows the parameters as local variables. Returns whether a debugger has paused. */
function stopBefore(event: number, processId: string | undefined, state: unknown, input: unknown): boolean {
  // Unlike performance.now, this clock has no JavaScript that a debugger would step into.
  const startMs = Date.now();
  // The event has not happened yet. Set your breakpoints and continue, or step into the machine.
  // biome-ignore lint/suspicious/noDebugger: this is the stop of --break-at
  debugger;
  // Use the parameters, so that V8 keeps them until here.
  void [event, processId, state, input];
  return Date.now() - startMs >= PAUSE_MS_MIN;
}

function waitForDebugger(): void {
  warn("seatrial: waiting for a debugger. Attach VS Code, or open chrome://inspect. Press Ctrl-C to give up.");
  inspector.waitForDebugger();
}
