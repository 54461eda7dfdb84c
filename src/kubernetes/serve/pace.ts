import type { Micros } from "../../../models/kernel/index.ts";
import type { ServedCluster } from "./cluster.ts";
import { FaultController } from "./control/control.ts";
import { SkippableWaits } from "./waits.ts";

/** How time passes: as that of the clients, but without waits for pods; or as a multiple of their speed. */
export type Speed = "ahead" | number;

const SECOND_US = 1_000_000;
/** The calendar is held when requests have taken it this far ahead of the clients' clock. */
const AHEAD_US = 3000;
/** While the cluster skips ahead, its calendar catches up when it is this far behind. */
const BEHIND_US = 20_000;
/** A calendar that is further off is set: the machine has slept, or cannot keep up with the cluster. */
const OFF_US = 5 * SECOND_US;
/** How long clients have to see a state and react to it, by their clock. */
const REACTION_US = 100_000;
/** The longest that clients can put off a skip by being busy with other objects than pods, nodes and namespaces. */
const REACTION_US_MAX = 500_000;
/** How many events are handled at a time, so that requests need not wait. */
const EVENTS = 100;
/** How long it takes until those who watch know of a write. */
const WATCHED_US = 2000;
/** The longest time between two steps, in milliseconds. */
const STEP_MS_MAX = 50;

/**
 * Decides how the time of a cluster passes while clients use it.
 *
 * Hosts have two clocks. Their calendars follow the clock of the clients, and so do all timestamps and the deadlines
 * that count from them. Their monotonic clocks show virtual time, which skips some waits while the calendars are held.
 */
export class ClockPacer {
  readonly #cluster: ServedCluster;
  /** Carries out the Faults and Clocks of clients. */
  readonly control: FaultController;
  readonly #waits: SkippableWaits;
  readonly #speedGiven: Speed;
  /** How fast the calendar goes at present. Null: a Clock lets time pass at once. */
  #rate: number | null;
  /** A moment at which the clocks were compared. */
  #from: { readonly ownUs: Micros; readonly calendarUs: Micros };
  /** How far the calendar of the clients was ahead of their monotonic clock. It grows when their machine sleeps. */
  #clientsOffsetUs: Micros;
  #isSkipping = false;
  /** How many requests clients had made at the last step. */
  #requests = 0;

  /**
   * @param speed where no Clock says anything else
   * @param ownUs the clock of the clients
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
      asked: (request) => waits.asked(request),
      answering: () => this.#holdIfAhead(cluster.clockUs()),
      changed: (before, after) => {
        if (waits.observe(before, after) && this.#isSkipping) cluster.world.stopped = true;
      },
    };
  }

  /** Lets some time pass, and returns after how many milliseconds it wants to be called again. */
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

  /** What a Clock has done to the calendar stays: a pause is not made up for, and an hour that has passed is not undone. */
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

  /** How far the calendar is behind the time that it should show; negative if it is ahead. */
  #behindUs(ownUs: Micros): Micros {
    if (this.#rate === null) return 0;
    const { ownUs: since, calendarUs } = this.#from;
    return calendarUs + Math.floor((ownUs - since) * this.#rate) - this.#cluster.calendarUs;
  }

  /** Lets the time pass that has passed for the clients. False: it has not got there yet. */
  #catchUp(ownUs: Micros, toleratedUs: Micros): boolean {
    const cluster = this.#cluster;
    const behindUs = this.#behindUs(ownUs);
    if (behindUs <= toleratedUs) return true;
    if (behindUs > OFF_US && this.#rate === 1) {
      cluster.happen({ kind: "calendar", held: cluster.isCalendarHeld, forwardUs: behindUs });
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

  /** Skips ahead, but only to the next change that clients have to see. */
  #skip(untilUs: Micros): void {
    const cluster = this.#cluster;
    cluster.holdCalendar(true);
    this.#isSkipping = true;
    cluster.driver.runTo(untilUs, EVENTS);
    this.#isSkipping = cluster.world.stopped = false;
    cluster.pass(cluster.world.now);
  }

  /** Lets time pass, but not beyond the end of a fault. False: it has not got there yet. */
  #advance(untilUs: Micros): boolean {
    const { world } = this.#cluster;
    const until = Math.max(world.now, Math.min(untilUs, this.control.dueUs));
    return this.#cluster.pass(until, EVENTS) && until >= untilUs;
  }
}
