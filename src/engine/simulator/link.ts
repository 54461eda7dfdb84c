import type { MachineTypes, Micros, ProcessId } from "../../../models/kernel/index.ts";
import { randomHeavyTail, randomInt, randomUniform, type StreamKey, streamKey } from "./random.ts";
import { isMessageNamed, type NetworkProfile, type System } from "./system.ts";

/**
 * The effect of one fault on a link. If several faults are active, their delays add up and the highest probabilities
 * apply.
 */
export interface LinkDegradation {
  /**
   * The probabilities that a message is lost, duplicated or reordered. Where the network profile's probability is
   * higher, that applies instead.
   */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  readonly delayUs: Micros;
  /** The longest further delay of a duplicate. */
  readonly duplicateDelayUs?: Micros;
}

/** A fault that holds back messages of a link. */
export interface Clog {
  /** The kinds or details of the messages to hold back, or null to hold back all messages. */
  readonly messages: readonly string[] | null;
  /** If set, only the messages that are sent from the first time on, and before the second, are held back. */
  readonly sentUs?: readonly [from: Micros, to: Micros];
}

/** A directed link from one process to another. */
export class Link {
  readonly from: ProcessId;
  readonly to: ProcessId;
  /** Whether the link is a connection, which neither duplicates nor reorders messages. See System.connected. */
  readonly connection: boolean;
  /** Lost messages are retransmitted; see System.retransmits. */
  readonly retransmits: boolean;
  /** Whether both processes are on the same host. The network profile and network faults do not affect such a link. */
  readonly local: boolean;
  /** The number of messages sent so far. A message's sequence number on its link determines its random draws. */
  sent = 0;
  /** The number of active faults that cut the link. */
  cuts = 0;
  /** The number of active faults that refuse connections on the link. */
  refusals = 0;
  readonly clogs: Clog[] = [];
  /**
   * The arrival time of the latest message that was not reordered. Later in-order messages must not arrive before it.
   */
  lastDueUs: Micros = 0;
  readonly troubles: LinkDegradation[];
  /**
   * A companion link for the datagrams that two connected processes exchange outside their connection. Null until first
   * used. See System.isDatagram.
   */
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

  /**
   * The key of the link's random stream. It is derived on first use, because a partition cuts many links that never
   * carry a message.
   */
  get key(): StreamKey {
    this.#key ??= streamKey(this.#seed, `link/${this.from}/${this.to}`);
    return this.#key;
  }

  /** Switches all later random draws of this link to another seed. */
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

const SALT = {
  loss: 0,
  duplicate: 1,
  latency: 2,
  copyLatency: 3,
  reorder: 4,
  resend: 5,
  reset: 20,
  copyDelay: 30,
} as const;

/** A special arrival time, which means that the message is held until its link is no longer cut. */
export const ARRIVES_AFTER_HEAL = -2;

/** TCP's initial retransmission timeout. It doubles with each retransmission. */
const RESEND_US = 200_000;
const RESENDS_MAX = 8;

/**
 * Draws the arrival time of the next message on a link. The network profile and the link's faults decide whether the
 * message is lost, delayed or reordered. A message that is not reordered does not overtake the one before it.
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

/**
 * Returns the extra delay of a message whose first transmission was lost, and which TCP retransmits with exponential
 * backoff.
 */
function resendDelay(key: StreamKey, number: number, loss: number): Micros {
  let delayUs = RESEND_US;
  for (let resend = 1; resend < RESENDS_MAX && randomUniform(key, number, SALT.resend + resend) < loss; resend++)
    delayUs += RESEND_US * 2 ** resend;
  return delayUs;
}

/**
 * Draws the arrival time of a message between two processes on the same host. Such messages are never lost or
 * reordered.
 */
function localArrival(link: Link, number: number, nowUs: Micros): Micros {
  const dueUs = nowUs + randomInt(link.key, number, SALT.latency, LOCAL.minUs, LOCAL.maxUs);
  if (dueUs > link.lastDueUs) link.lastDueUs = dueUs;
  return link.lastDueUs;
}

/** After this many messages of a program to itself without a pause, each further one takes this long. */
const LOOPBACK = { instantMax: 2000, delayUs: 100 } as const;

/**
 * Returns the arrival time of a program's message to itself. It usually takes no time, but a program that calls itself
 * until a deadline would then never reach that deadline.
 */
export function loopbackArrival(link: Link, nowUs: Micros): Micros {
  link.sent = nowUs > link.lastDueUs ? 1 : link.sent + 1;
  link.lastDueUs = link.sent > LOOPBACK.instantMax ? nowUs + LOOPBACK.delayUs : nowUs;
  return link.lastDueUs;
}

/** Decides whether the message just sent on a cut TCP link waits for the heal. Otherwise its connection breaks. */
export function outlastsCut(link: Link): boolean {
  return link.cuts > 0 && randomUniform(link.key, link.sent, SALT.reset) < 0.5;
}

/**
 * Draws the time at which the receiver of a link learns that its connection has broken. No fault of the link holds that
 * news back, because it can also come from a timeout in the receiver's own kernel.
 *
 * @param mayBeLate whether it may take up to 256 ms longer than a message
 */
export function resetArrival(link: Link, profile: NetworkProfile, nowUs: Micros, mayBeLate: boolean): Micros {
  const number = link.sent++;
  const { latencyMinUs, latencyJitterUs, tailDoublingsMax } = profile;
  const latencyUs = latencyMinUs + randomHeavyTail(link.key, number, SALT.latency, latencyJitterUs, tailDoublingsMax);
  const lateUs = mayBeLate ? 250 << randomInt(link.key, number, SALT.reset + 1, 0, 10) : 0;
  link.lastDueUs = Math.max(link.lastDueUs, nowUs + latencyUs + lateUs);
  return link.lastDueUs;
}

/** Whether a fault holds back a message that was sent on a link at some time. */
export function isHeldBack<T extends MachineTypes>(
  link: Link,
  message: T["message"],
  atUs: Micros,
  system: System<T>,
): boolean {
  return link.clogs.some(
    ({ messages, sentUs }) =>
      (sentUs === undefined || (sentUs[0] <= atUs && atUs < sentUs[1])) &&
      (messages === null || messages.some((name) => isMessageNamed(system, message, name))),
  );
}

/**
 * Decides whether the network duplicates the message just sent on a link. Returns the arrival time of the duplicate, or
 * -1 if there is none.
 */
export function copyArrival(link: Link, profile: NetworkProfile, nowUs: Micros): Micros {
  if (link.connection || link.local) return -1;
  let { duplicate } = profile;
  let delayUsMax = 0;
  for (let i = 0; i < link.troubles.length; i++) {
    const degradation = link.troubles[i]!;
    duplicate = Math.max(duplicate, degradation.duplicate);
    delayUsMax += degradation.duplicateDelayUs ?? 0;
  }
  if (duplicate === 0) return -1;
  const number = link.sent - 1;
  if (randomUniform(link.key, number, SALT.duplicate) >= duplicate) return -1;
  const { latencyMinUs, latencyJitterUs, tailDoublingsMax } = profile;
  // The duplicate takes another route: its random delay is about ten times as long, and it may arrive out of order.
  const jitterUs = 10 * randomHeavyTail(link.key, number, SALT.copyLatency, latencyJitterUs, tailDoublingsMax);
  const delayUs = Math.floor(delayUsMax * randomUniform(link.key, number, SALT.copyDelay));
  return nowUs + latencyMinUs + jitterUs + delayUs;
}
