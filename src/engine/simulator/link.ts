import type { MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { randomHeavyTail, randomInt, randomUniform, type StreamKey, streamKey } from "./random.ts";
import { isMessageNamed, type NetworkProfile, type System } from "./system.ts";

/** A fault's effect on a link. With several, the delays add up and the highest probabilities apply. */
export interface LinkDegradation {
  /** The probability for one message. The profile's counts where it is higher. */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  readonly delayUs: Micros;
}

/** A fault that holds back messages of a link. */
export interface Clog {
  /** The kinds or details of the messages that it holds back; null: all. */
  readonly messages: readonly string[] | null;
}

/** A directed link from one process to another. */
export class Link {
  readonly from: ProcessId;
  readonly to: ProcessId;
  /** A connection neither duplicates nor reorders; see System.connected. */
  readonly connection: boolean;
  /** Lost messages are retransmitted; see System.retransmits. */
  readonly retransmits: boolean;
  /** A link between two processes of one host: the profile and the faults of the network do not affect it. */
  readonly local: boolean;
  /** Messages sent so far. The number of a message on its link is the address of its random draws. */
  sent = 0;
  /** How many faults cut it. */
  cuts = 0;
  /** How many faults refuse its connections. */
  refusals = 0;
  readonly clogs: Clog[] = [];
  /** When the last message that keeps the order arrives. */
  lastDueUs: Micros = 0;
  readonly troubles: LinkDegradation[];
  /** Datagrams between connected processes; see System.isDatagram. */
  datagrams: Link | null = null;
  #seed: string | number;
  #key: StreamKey | null = null;

  constructor(
    seed: string | number,
    from: ProcessId,
    to: ProcessId,
    connection = false,
    local = false,
    retransmits = false,
    troubles: LinkDegradation[] = [],
  ) {
    this.from = from;
    this.to = to;
    this.#seed = seed;
    this.connection = connection;
    this.local = local;
    this.retransmits = retransmits;
    this.troubles = troubles;
  }

  /** The key of its random draws, derived on first use: a partition cuts many links that never carry anything. */
  get key(): StreamKey {
    this.#key ??= streamKey(this.#seed, `link/${this.from}/${this.to}`);
    return this.#key;
  }

  /** Lets all later random draws follow another seed. */
  reseed(seed: string | number): void {
    this.#seed = seed;
    this.#key = null;
  }
}

/** Copies the state of the same link in another world. Both worlds must have the same seed. */
export function copyLinkState(link: Link, other: Link): void {
  const { sent, cuts, refusals, lastDueUs } = other;
  Object.assign(link, { sent, cuts, refusals, lastDueUs });
  link.clogs.push(...other.clogs);
  link.troubles.push(...other.troubles);
}

/** How long a message takes between two processes of one host, through a socket of the kernel. */
const LOCAL = { minUs: 20, maxUs: 50 } as const;

const SALT = { loss: 0, duplicate: 1, latency: 2, copyLatency: 3, reorder: 4, resend: 5 } as const;

/** The arrival of a message that waits until its link is no longer cut. */
export const ARRIVES_AFTER_HEAL = -2;

/** How long TCP waits before it sends something again; each time it is twice as long. */
const RESEND_US = 200_000;
const RESENDS_MAX = 8;

/**
 * When the next message on a link arrives. The profile and the link's faults decide whether it is lost, delayed or
 * reordered. A message that is not reordered does not overtake the one before it.
 *
 * @returns the time of arrival, -1 if the message is lost, or {@link ARRIVES_AFTER_HEAL}
 */
export function arrivalTime(link: Link, profile: NetworkProfile, nowUs: Micros): Micros {
  const number = link.sent++;
  if (link.local) return localArrival(link, number, nowUs);
  const { key, troubles } = link;
  let { loss, reorder } = profile;
  let delayUs = 0;
  for (let i = 0; i < troubles.length; i++) {
    const degradation = troubles[i]!;
    loss = Math.max(loss, degradation.loss);
    reorder = Math.max(reorder, degradation.reorder);
    delayUs += degradation.delayUs;
  }
  if (link.cuts > 0) return link.retransmits ? ARRIVES_AFTER_HEAL : -1;
  if (loss > 0 && randomUniform(key, number, SALT.loss) < loss) {
    if (!link.retransmits) return -1;
    delayUs += resendDelay(key, number, loss);
  }
  const { latencyMinUs, latencyJitterUs, tailDoublingsMax } = profile;
  let dueUs =
    nowUs + latencyMinUs + delayUs + randomHeavyTail(key, number, SALT.latency, latencyJitterUs, tailDoublingsMax);
  if (reorder === 0 || link.connection || randomUniform(key, number, SALT.reorder) >= reorder) {
    if (dueUs < link.lastDueUs) dueUs = link.lastDueUs;
    else link.lastDueUs = dueUs;
  }
  return dueUs;
}

/** How much later a message arrives that was lost at first. */
function resendDelay(key: StreamKey, number: number, loss: number): Micros {
  let delayUs = RESEND_US;
  for (let resend = 1; resend < RESENDS_MAX && randomUniform(key, number, SALT.resend + resend) < loss; resend++)
    delayUs += RESEND_US * 2 ** resend;
  return delayUs;
}

/** Between processes of one host, no message is lost or overtakes another. */
function localArrival(link: Link, number: number, nowUs: Micros): Micros {
  const dueUs = nowUs + randomInt(link.key, number, SALT.latency, LOCAL.minUs, LOCAL.maxUs);
  if (dueUs > link.lastDueUs) link.lastDueUs = dueUs;
  return link.lastDueUs;
}

/** Whether a fault holds a message back on its link. */
export function isHeldBack<T extends MachineTypes>(link: Link, message: T["message"], system: System<T>): boolean {
  return link.clogs.some(
    ({ messages }) => messages === null || messages.some((name) => isMessageNamed(system, message, name)),
  );
}

/** When a copy of the message that was sent last arrives, or -1 if there is none. */
export function copyArrival(link: Link, profile: NetworkProfile, nowUs: Micros): Micros {
  if (link.connection || link.local) return -1;
  let { duplicate } = profile;
  for (let i = 0; i < link.troubles.length; i++) duplicate = Math.max(duplicate, link.troubles[i]!.duplicate);
  if (duplicate === 0) return -1;
  const number = link.sent - 1;
  if (randomUniform(link.key, number, SALT.duplicate) >= duplicate) return -1;
  const { latencyMinUs, latencyJitterUs, tailDoublingsMax } = profile;
  // The copy takes another route: its own delay is about ten times as long, and it keeps no order.
  return (
    nowUs + latencyMinUs + 10 * randomHeavyTail(link.key, number, SALT.copyLatency, latencyJitterUs, tailDoublingsMax)
  );
}
