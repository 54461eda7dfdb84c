import type { Micros } from "../../../models/kernel/index.ts";
import type { World } from "../../simulator/world.ts";
import { isSettled } from "./changes.ts";
import type { ServedCluster } from "./cluster.ts";
import { FaultController } from "./control/control.ts";
import type { ServedTypes } from "./system.ts";

/** How time passes: as fast as there is something to do, or so many times as fast as the clock of the clients. */
export type Speed = "ahead" | number;

const SECOND_US = 1_000_000;
/** After a change, more is expected to follow within this virtual time. */
const FOLLOWS_US = 2 * SECOND_US;
/** How far the forecast looks: in a cluster that has converged, and in one that has not. */
const HORIZON_CONVERGED_US = 60 * SECOND_US;
const HORIZON_US = 400 * SECOND_US;
/** Time runs ahead for at most this long after a client's change. After that, a crash loop runs in real time. */
const CAUSED_US = 900 * SECOND_US;
/** How long clients have to react to a change, by their clock, and the longest that the cluster waits for them. */
const REACTION_US = 20_000;
const REACTION_US_MAX = 250_000;
/** How many events are handled at a time, so that requests need not wait. */
const EVENTS = 60;
const FORECAST_EVENTS = 120;
/** How long to wait for the next request of a busy client, and for how long in a row. */
const NEXT_REQUEST_MS = 1;
const REQUESTS_US = 10_000;
/** How often the clocks are compared, in milliseconds. */
const LOOK_MS = 50;

/** Decides how the time of a cluster passes while clients use it. */
export class ClockPacer {
  readonly #cluster: ServedCluster;
  /** Carries out the Faults and Clocks of clients. */
  readonly control: FaultController;
  readonly #speedGiven: Speed;
  /** How time passes at present. */
  #speed: Speed;
  /** A moment at which both clocks were compared. */
  #from: { readonly ownUs: Micros; readonly virtualUs: Micros };
  /** A second cluster that shows what comes next. */
  #forecast: { readonly world: World<ServedTypes>; readonly untilUs: Micros; readonly sinceUs: Micros } | null = null;
  /** When the next change comes. */
  #nextUs: Micros | null = null;
  /** Nothing changes by itself before this time, unless a client has changed something after `#idleSinceUs`. */
  #idleUntilUs: Micros = 0;
  #idleSinceUs: Micros = -1;
  #waitsSinceUs: Micros | null = null;
  /** How many requests clients had made at the last step. */
  #requests = 0;
  /** When it last let time pass, by the clock of the clients. */
  #steppedAtUs: Micros = 0;

  /**
   * @param speed where no Clock says anything else
   * @param ownUs the clock of the clients
   */
  constructor(cluster: ServedCluster, speed: Speed, ownUs: Micros) {
    this.#cluster = cluster;
    this.control = new FaultController(cluster);
    this.#speedGiven = speed;
    this.#speed = speed;
    this.#from = { ownUs, virtualUs: cluster.world.now };
  }

  /** Lets some time pass, and returns after how many milliseconds it wants to be called again. */
  step(ownUs: Micros): number {
    const cluster = this.#cluster;
    if (cluster.reviewing > 0) return 1;
    const isBusy = cluster.requests !== this.#requests && !cluster.isAsked;
    this.#requests = cluster.requests;
    if (isBusy && ownUs - this.#steppedAtUs < REQUESTS_US) return NEXT_REQUEST_MS;
    this.#steppedAtUs = ownUs;
    cluster.endWatches();
    this.control.step();
    const { passing } = this.control;
    if (passing?.kind === "pass") return this.#pass(passing.untilUs);
    const speed = passing?.kind === "speed" ? passing.speed : passing === null ? this.#speedGiven : 0;
    if (speed !== this.#speed) {
      this.#speed = speed;
      // A pause or a slower clock must not be made up for.
      this.#from = { ownUs, virtualUs: cluster.world.now };
    }
    if (speed !== "ahead") return this.#follow(ownUs, speed);
    const { now } = cluster.world;
    if (cluster.isAsked) return this.#pass(now + SECOND_US / 10);
    if (now < cluster.changedAt + FOLLOWS_US) return this.#pass(cluster.changedAt + FOLLOWS_US);
    const waitMs = this.#reaction(ownUs);
    if (waitMs > 0) return waitMs;
    if (this.#nextUs === null) return this.#isIdle() ? this.#follow(ownUs, 1) : this.#look();
    if (this.#advance(this.#nextUs)) this.#nextUs = null;
    return 0;
  }

  /** Lets time pass, but not beyond the end of a fault. False: it has not got there yet. */
  #advance(untilUs: Micros): boolean {
    const { world } = this.#cluster;
    const until = Math.max(world.now, Math.min(untilUs, this.control.dueUs));
    return this.#cluster.pass(until, EVENTS) && until >= untilUs;
  }

  #pass(untilUs: Micros): number {
    this.#waitsSinceUs = null;
    this.#advance(untilUs);
    return 0;
  }

  /** The cluster's clock is never behind that of the clients. */
  #follow(ownUs: Micros, speed: number): number {
    const { ownUs: since, virtualUs } = this.#from;
    const target = virtualUs + Math.floor((ownUs - since) * speed);
    return target <= this.#cluster.world.now || this.#advance(target) ? LOOK_MS : 0;
  }

  /** How long clients that are at work may still need, in milliseconds. */
  #reaction(ownUs: Micros): number {
    this.#waitsSinceUs ??= ownUs;
    const until = Math.min(this.#cluster.busyAtUs + REACTION_US, this.#waitsSinceUs + REACTION_US_MAX);
    return Math.max(0, Math.ceil((until - ownUs) / 1000));
  }

  #isIdle(): boolean {
    const { causedAt, changedAt, world } = this.#cluster;
    const isKnown = Math.max(causedAt, changedAt) <= this.#idleSinceUs;
    // A fault may have begun, or an API server may have ended, without a change.
    if (this.control.dueUs <= this.#idleUntilUs) return false;
    return world.now >= causedAt + CAUSED_US || (isKnown && world.now < this.#idleUntilUs) || world.points.any;
  }

  /** Looks for the next change in a copy of the cluster. */
  #look(): number {
    const cluster = this.#cluster;
    const { now } = cluster.world;
    const last = Math.max(cluster.causedAt, cluster.changedAt);
    if (this.#forecast === null || this.#forecast.sinceUs < last) {
      const horizon = isSettled(cluster.processes) ? HORIZON_CONVERGED_US : HORIZON_US;
      const world = cluster.forecast((news) => {
        if (news === "change") this.#nextUs = world.now;
        if (news !== "nothing") world.stopped = true;
      });
      const untilUs = Math.min(now + horizon, cluster.causedAt + CAUSED_US, this.control.dueUs);
      this.#forecast = { world, untilUs, sinceUs: now };
    }
    const { world, untilUs, sinceUs } = this.#forecast;
    world.eventsMax = world.events + FORECAST_EVENTS;
    world.run(untilUs);
    if (!world.stopped && world.now < untilUs) return 0;
    this.#forecast = null;
    // The end of a fault is a change as well.
    if (!world.stopped && untilUs === this.control.dueUs) this.#nextUs = untilUs;
    this.#idleSinceUs = sinceUs;
    this.#idleUntilUs = untilUs;
    return 0;
  }
}
