import type { Micros } from "../../../models/kernel/index.ts";
import type { ServedCluster } from "./cluster.ts";
import { FaultController } from "./control/control.ts";
import { SkippableWaits } from "./waits.ts";

/**
 * The speed of the cluster's time. `ahead` follows the clients' time but skips waits for pods. A number is a multiple
 * of the clients' speed.
 */
export type Speed = "ahead" | number;

const SECOND_US = 1_000_000;
/** The cluster's wall clock is frozen once handling requests has taken it this far ahead of the clients' clock. */
const AHEAD_US = 3000;
/** While the cluster skips ahead, its wall clock catches up once it is this far behind the clients' clock. */
const BEHIND_US = 20_000;
/**
 * If the cluster's wall clock is further behind than this, it is set forward instead of catching up. This happens when
 * the machine has slept, or cannot keep up with the cluster.
 */
const OFF_US = 5 * SECOND_US;
/** The time that clients get to see a state and react to it before the cluster skips ahead, by their own clock. */
const REACTION_US = 100_000;
/**
 * The longest time for which a served cluster postpones skipping ahead in virtual time because clients keep working on
 * other objects. It counts from the last change to a pod, node or namespace.
 */
const REACTION_US_MAX = 500_000;
/**
 * The maximum number of simulator events that a served cluster processes at a time while its clock advances. It is
 * small so that client requests need not wait.
 */
const EVENTS = 100;
/** The virtual time that it takes for a write to reach its watchers. */
const WATCHED_US = 2000;
/** The longest time between two calls of the pacer's `step`, in milliseconds. */
const STEP_MS_MAX = 50;

/**
 * Decides how the time of a cluster passes while clients use it.
 *
 * Hosts have two clocks. Their wall clocks (calendars) follow the clock of the clients, and so do all timestamps and
 * the deadlines computed from them. Their monotonic clocks show virtual time, which skips some waits while the wall
 * clocks are frozen.
 */
export class ClockPacer {
  readonly #cluster: ServedCluster;
  /** Carries out the Faults and Clocks of clients. */
  readonly control: FaultController;
  readonly #waits: SkippableWaits;
  readonly #speedGiven: Speed;
  /**
   * The current rate of the cluster's wall clock, relative to the clients' clock. Null while a Clock object makes time
   * jump ahead.
   */
  #rate: number | null;
  /**
   * The reference point for keeping the clocks in step: the clients' time and the cluster's wall-clock time at one
   * moment.
   */
  #from: { readonly ownUs: Micros; readonly calendarUs: Micros };
  /**
   * The offset of the clients' wall clock from their monotonic clock at the last step. It grows when their machine
   * sleeps.
   */
  #clientsOffsetUs: Micros;
  #isSkipping = false;
  /** How many requests clients had made at the last step. */
  #requests = 0;

  /**
   * @param speed the speed that applies unless a Clock object overrides it
   * @param ownUs the current time by the clients' clock
   */
  constructor(cluster: ServedCluster, speed: Speed, ownUs: Micros) {
    this.#cluster = cluster;
    const waits = new SkippableWaits(cluster);
    this.#waits = waits;
    this.control = new FaultController(cluster, (targets, hasEnded) => waits.faulted(targets, hasEnded));
    this.#speedGiven = speed;
    this.#rate = speed === "ahead" ? 1 : speed;
    this.#from = { ownUs, calendarUs: cluster.clientsWallUs() };
    this.#clientsOffsetUs = cluster.clientsWallUs() - ownUs;
    cluster.pacing = {
      catchUp: () => void this.#catchUp(cluster.clockUs(), 0),
      onRequest: (request) => waits.onRequest(request),
      answering: () => this.#holdIfAhead(cluster.clockUs()),
      changed: (before, after) => {
        if (waits.observe(before, after) && this.#isSkipping) cluster.world.stopped = true;
      },
    };
  }

  /** Advances the cluster's time, and returns the number of milliseconds after which to call it again. */
  step(ownUs: Micros): number {
    const cluster = this.#cluster;
    const { world } = cluster;
    cluster.endWatches();
    this.control.step();
    const { passing } = this.control;
    const speed = passing === null ? this.#speedGiven : passing.kind === "speed" ? passing.speed : 0;
    this.#setRate(ownUs, passing?.kind === "pass" ? null : speed === "ahead" ? 1 : speed);
    if (passing?.kind === "pass") {
      cluster.holdCalendar(false);
      this.#advance(passing.untilUs);
      return 0;
    }
    if (cluster.requests !== this.#requests) {
      this.#requests = cluster.requests;
      this.#holdIfAhead(ownUs);
      this.#advance(world.now + WATCHED_US);
    }
    const skipUntilUs = speed === "ahead" && this.#haveClientsSeen(ownUs) ? this.#skipUntilUs() : 0;
    if (!this.#catchUp(ownUs, skipUntilUs > world.now ? BEHIND_US : 0)) return 0;
    if (skipUntilUs > world.now && this.#haveClientsSeen(ownUs)) {
      this.#skip(skipUntilUs);
      return 0;
    }
    // A request that takes long is answered even while time is paused.
    if (this.#rate === 0 && cluster.isAsked) {
      cluster.holdCalendar(true);
      this.#advance(world.now + 1000);
      return 1;
    }
    const dueUs = Math.min(world.nextDueUs, this.control.dueUs) - world.now - this.#behindUs(ownUs);
    return Math.min(STEP_MS_MAX, Math.max(1, Math.ceil(dueUs / 1000 / (this.#rate || Number.MIN_VALUE))));
  }

  /**
   * Sets the rate of the cluster's wall clock. Wall time is not resynchronized after a Clock object has paused or
   * advanced it: a pause is not made up for, and a skipped hour is not undone.
   */
  #setRate(ownUs: Micros, rate: number | null): void {
    const cluster = this.#cluster;
    const offsetUs = cluster.clientsWallUs() - ownUs;
    const sleptUs = offsetUs - this.#clientsOffsetUs;
    this.#clientsOffsetUs = offsetUs;
    if (rate === 1 && sleptUs > SECOND_US) this.#from = { ...this.#from, calendarUs: this.#from.calendarUs + sleptUs };
    if (rate === this.#rate) return;
    const behindUs = this.#rate === 1 && rate !== 0 ? this.#behindUs(ownUs) : 0;
    this.#rate = rate;
    this.#from = { ownUs, calendarUs: cluster.calendarUs + behindUs };
  }

  /**
   * Returns how far the cluster's wall clock is behind the time that it should show when the clients' clock reads
   * `ownUs`. The result is negative if it is ahead.
   */
  #behindUs(ownUs: Micros): Micros {
    if (this.#rate === null) return 0;
    const { ownUs: since, calendarUs } = this.#from;
    return calendarUs + Math.floor((ownUs - since) * this.#rate) - this.#cluster.calendarUs;
  }

  /**
   * Advances the cluster by the time that has passed for the clients, unless it is at most `toleratedUs` behind.
   * Returns false if it has not caught up yet.
   */
  #catchUp(ownUs: Micros, toleratedUs: Micros): boolean {
    const cluster = this.#cluster;
    const behindUs = this.#behindUs(ownUs);
    if (behindUs <= toleratedUs) return true;
    if (behindUs > OFF_US && this.#rate === 1) {
      cluster.applyEvent({ kind: "calendar", held: cluster.isCalendarHeld, forwardUs: behindUs });
      return true;
    }
    cluster.holdCalendar(false);
    return this.#advance(cluster.world.now + behindUs);
  }

  #holdIfAhead(ownUs: Micros): void {
    if (this.#behindUs(ownUs) < -AHEAD_US) this.#cluster.holdCalendar(true);
  }

  #haveClientsSeen(ownUs: Micros): boolean {
    const { changedAtUs } = this.#waits;
    const busyUntilUs = Math.min(this.#cluster.busyAtUs + REACTION_US, changedAtUs + REACTION_US_MAX);
    return ownUs >= Math.max(changedAtUs + REACTION_US, busyUntilUs);
  }

  #skipUntilUs(): Micros {
    const { isAsked, isReachable } = this.#cluster;
    if (isAsked || this.control.isFelt || (!isReachable && this.#cluster.driver.faults.length > 0)) return 0;
    return this.#waits.skipUntilUs(this.control.dueUs);
  }

  /**
   * Advances virtual time towards `untilUs` with the wall clocks frozen, so that clients need not sit through a wait.
   * Stops at the next change that clients have to see.
   */
  #skip(untilUs: Micros): void {
    const cluster = this.#cluster;
    cluster.holdCalendar(true);
    this.#isSkipping = true;
    cluster.driver.runTo(untilUs, EVENTS);
    this.#isSkipping = cluster.world.stopped = false;
    cluster.pass(cluster.world.now);
  }

  /** Advances time to `untilUs`, but not past the end of a fault. Returns false if it has not reached `untilUs` yet. */
  #advance(untilUs: Micros): boolean {
    const { world } = this.#cluster;
    const until = Math.max(world.now, Math.min(untilUs, this.control.dueUs));
    return this.#cluster.pass(until, EVENTS) && until >= untilUs;
  }
}
