import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { DeploymentFault, HealFault } from "./fault-kinds.ts";
import type { Observer, ProcessView } from "./system.ts";
import type { World } from "./world.ts";

/** Docker's back-off, with a lower limit: twice as long after each exit, and short again after ten seconds of work. */
const BACKOFF = { firstUs: 100_000, maxUs: 10_000_000, resetUs: 10_000_000 };

/** How often a rolling restart looks whether a process is ready. */
const READINESS_POLL_US = 50_000;

/** What the supervisor knows about one start of a process. */
interface Start {
  readonly incarnation: number;
  readonly atUs: number;
  hasExited: boolean;
  /** Set from SIGTERM on: what follows when the process has ended. */
  onEnd: (() => void) | null;
}

/**
 * Stops and starts processes as Docker, systemd or a kubelet does: see `System.supervision`. It has to observe the
 * world. Without supervision, processes never exit, and SIGTERM kills them at once.
 */
export class Supervisor<T extends MachineTypes> implements Observer<T> {
  readonly concerns = { notes: ["exit"] };
  readonly #world: World<T>;
  readonly #starts = new Map<ProcessId, Start>();
  readonly #backoffsUs = new Map<ProcessId, number>();
  #restarting = 0;

  constructor(world: World<T>) {
    this.#world = world;
  }

  /** Whether a process has got SIGTERM, and has not started again yet. */
  get isDeploying(): boolean {
    return this.#restarting > 0;
  }

  hasExited(id: ProcessId): boolean {
    return this.#startOf(this.#world.process(id)).hasExited;
  }

  /** After the heal, exits that faults have caused delay no restart. */
  resetBackoffs(): void {
    this.#backoffsUs.clear();
  }

  onBoot(process: ProcessView<T>): void {
    this.#startOf(process);
  }

  onNote(process: ProcessView<T>): void {
    const start = this.#startOf(process);
    // The process is still carrying out the effects of its step.
    this.#after(0, () => {
      if (process.incarnation !== start.incarnation) return;
      start.hasExited = true;
      if (start.onEnd !== null) this.#end(process, start, "exits");
      else if (this.#world.system.supervision!.restarts(process)) this.#restart(process, start);
    });
  }

  /**
   * Restarts processes one after the other. Null if none of them can be stopped. After the heal, no further process
   * is stopped, and one that is shutting down keeps its grace period.
   *
   * @param onDone called when the last one has started again
   */
  deploy(fault: DeploymentFault, targets: readonly ProcessId[], onDone: () => void): HealFault | null {
    const world = this.#world;
    const left = targets.map((id) => world.process(id));
    const isStoppable = (process: ProcessView<T>) => process.status === "up" && this.#startOf(process).onEnd === null;
    if (!left.some(isStoppable)) return null;
    const isReady = (process: ProcessView<T>) =>
      process.status === "up" && (world.system.supervision?.isReady(process) ?? true);
    const next = (): void => {
      const process = left.shift();
      if (process === undefined) onDone();
      else if (!isStoppable(process)) next();
      else {
        // A worker that listens on no port is never ready.
        const wasReady = isReady(process);
        const goOn = () => (wasReady && left.length > 0 && !isReady(process) ? poll() : next());
        const poll = (): void => this.#after(READINESS_POLL_US, goOn);
        this.#terminate(process, fault, poll);
      }
    };
    next();
    return () => void left.splice(0);
  }

  #terminate(process: ProcessView<T>, { graceMs, downMs }: DeploymentFault, onStarted: () => void): void {
    const world = this.#world;
    const start = this.#startOf(process);
    this.#restarting++;
    start.onEnd = () => {
      // If another fault has ended the process, that fault starts it again.
      const isOurs = start.hasExited;
      const { incarnation } = process;
      this.#after(Math.round(downMs * 1000), () => {
        this.#restarting--;
        if (isOurs && process.incarnation === incarnation) world.boot(process.id);
        onStarted();
      });
    };
    const sigterm = world.system.supervision?.sigterm;
    if (sigterm === undefined || start.hasExited) this.#end(process, start, "exits");
    else {
      world.signal(process.id, sigterm, "gets SIGTERM");
      this.#after(Math.round(graceMs * 1000), () =>
        this.#end(process, start, "gets SIGKILL: its grace period is over"),
      );
    }
  }

  onCrash({ id }: ProcessView<T>): void {
    const start = this.#starts.get(id);
    if (start !== undefined) this.#finish(start);
  }

  #end(process: ProcessView<T>, start: Start, how: string): void {
    if (process.incarnation !== start.incarnation) return;
    start.hasExited = true;
    this.#world.kill(process.id, how);
    this.#finish(start);
  }

  #finish(start: Start): void {
    const { onEnd } = start;
    start.onEnd = null;
    onEnd?.();
  }

  #restart(process: ProcessView<T>, start: Start): void {
    const world = this.#world;
    const hasWorked = world.now - start.atUs >= BACKOFF.resetUs;
    const waitUs = (hasWorked ? undefined : this.#backoffsUs.get(process.id)) ?? BACKOFF.firstUs;
    this.#backoffsUs.set(process.id, Math.min(2 * waitUs, BACKOFF.maxUs));
    world.kill(process.id, `exits, and its supervisor starts it again in ${waitUs / 1e6} s`);
    const { incarnation } = process;
    this.#after(waitUs, () => {
      if (process.incarnation === incarnation) world.boot(process.id);
    });
  }

  #startOf({ id, incarnation }: ProcessView<T>): Start {
    const known = this.#starts.get(id);
    if (known?.incarnation === incarnation) return known;
    const start = { incarnation, atUs: this.#world.now, hasExited: false, onEnd: null };
    this.#starts.set(id, start);
    return start;
  }

  #after(us: number, action: () => void): void {
    this.#world.schedule(this.#world.now + us, action);
  }
}
