import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { DeploymentFault, HealFault } from "./fault-kinds.ts";
import type { Observer, ProcessView } from "./system.ts";
import type { World } from "./world.ts";

/**
 * The restart back-off, like Docker's but with a lower maximum. The delay doubles after each exit, and resets once a
 * process has run for ten seconds.
 */
const BACKOFF = { firstUs: 100_000, maxUs: 10_000_000, resetUs: 10_000_000 };

/** The interval at which a rolling restart checks whether a process is ready. */
const READINESS_POLL_US = 50_000;

/** The supervisor's record of one incarnation of a process. */
interface Start {
  readonly incarnation: number;
  readonly atUs: number;
  hasExited: boolean;
  /** The callback to run when the process has ended. Null until the process is sent SIGTERM. */
  onEnd: (() => void) | null;
}

/**
 * Stops and restarts processes as Docker, systemd or a kubelet does: see `System.supervision`. It must be registered as
 * an observer of the world. In a system without `supervision`, processes never exit by themselves, and SIGTERM kills
 * them immediately.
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

  /** Whether some process has received SIGTERM and has not restarted yet. */
  get isDeploying(): boolean {
    return this.#restarting > 0;
  }

  hasExited(id: ProcessId): boolean {
    return this.#startOf(this.#world.process(id)).hasExited;
  }

  /**
   * Clears all restart back-offs. Called when the faults are healed, so that exits caused by faults do not delay later
   * restarts.
   */
  resetBackoffs(): void {
    this.#backoffsUs.clear();
  }

  onBoot(process: ProcessView<T>): void {
    this.#startOf(process);
  }

  onNote(process: ProcessView<T>): void {
    const start = this.#startOf(process);
    // Defer this, because the process is still performing the effects of its step.
    this.#after(0, () => {
      if (process.incarnation !== start.incarnation) return;
      start.hasExited = true;
      if (start.onEnd !== null) this.#end(process, start, "exits");
      else if (this.#world.system.supervision!.restarts(process)) this.#restart(process, start);
    });
  }

  /**
   * Performs a rolling restart of the targets, one after the other. Returns the function that heals the fault, or null
   * if no target can be stopped. After healing, no further process is stopped, and one that is shutting down keeps its
   * grace period.
   *
   * @param onDone called when the last target has started again
   */
  deploy(fault: DeploymentFault, targets: readonly ProcessId[], onDone: () => void): HealFault | null {
    const world = this.#world;
    const left = targets.map((id) => world.process(id));
    const isStoppable = (process: ProcessView<T>) =>
      process.status === "up" && this.#startOf(process).onEnd === null && world.mayStop(process.id);
    if (!left.some(isStoppable)) return null;
    const isReady = (process: ProcessView<T>) =>
      process.status === "up" && (world.system.supervision?.isReady(process) ?? true);
    const next = (): void => {
      const process = left.shift();
      if (process === undefined) onDone();
      else if (!isStoppable(process)) next();
      else {
        // Wait for readiness only if the process was ready before. A worker that listens on no port is never ready.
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
      // Restart the process only if it exited for this restart. If another fault ended it, that fault restarts it.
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
