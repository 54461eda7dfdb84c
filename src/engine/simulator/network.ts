import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { Agenda } from "./agenda.ts";
import type { Lanes } from "./lanes.ts";
import {
  ARRIVES_AFTER_HEAL,
  arrivalTime,
  copyArrival,
  copyLinkState,
  isHeldBack,
  Link,
  loopbackArrival,
  outlastsCut,
  resetArrival,
} from "./link.ts";
import { ANY_INCARNATION, EVENT, type EventCopies, type Process, WorldEvent } from "./process.ts";
import type { NetworkProfile, System } from "./system.ts";
import { resetMessage, TcpConnections } from "./tcp.ts";

export * from "./link.ts";

export type SendOutcome = "onItsWay" | "lost" | "refused";

/** The links between the processes of a world, and the messages that faults hold back. */
export class Network<T extends MachineTypes> {
  /** While true, the network profile causes no loss, duplication or reordering. Latencies still apply. */
  calm = false;
  /** The connections of a system that has `isTcp`, and the resets that no process has handled yet. */
  tcp: TcpConnections | null = null;
  readonly resets = new Set<WorldEvent<T>>();
  #areResetsLate = false;
  readonly #system: System<T>;
  readonly #agenda: Agenda<WorldEvent<T>>;
  #seed: string | number;
  readonly #lanes: Lanes;
  /** The links, indexed by sender and then by receiver. Each is created on first use. */
  readonly #links: (Link | undefined)[][];
  readonly #profile: NetworkProfile;
  readonly #reliableProfile: NetworkProfile;
  #held: { link: Link; event: WorldEvent<T>; atUs: number }[] = [];

  constructor(
    system: System<T>,
    agenda: Agenda<WorldEvent<T>>,
    lanes: Lanes,
    { seed, network }: { readonly seed: string | number; readonly network: NetworkProfile },
  ) {
    this.#system = system;
    this.#agenda = agenda;
    this.#seed = seed;
    this.#lanes = lanes;
    this.#links = system.processes.map(() => []);
    // List the fields explicitly, so that V8 gives the profiles of all runs the same hidden class.
    const { latencyMinUs, latencyJitterUs, tailDoublingsMax, loss, duplicate, reorder } = network;
    this.#profile = { latencyMinUs, latencyJitterUs, tailDoublingsMax, loss, duplicate, reorder };
    this.#reliableProfile = { latencyMinUs, latencyJitterUs, tailDoublingsMax, loss: 0, duplicate: 0, reorder: 0 };
  }

  useTcp(processes: readonly Process<T>[]): void {
    this.tcp = new TcpConnections(processes.length, {
      isListening: (index) => processes[index]!.status === "up" || processes[index]!.incarnation === 0,
      hasReset: (from, to) => [...this.resets].some(({ lane }) => lane === this.#lanes.link(from, to)),
      sendReset: (from, to) => this.#sendReset(processes[from]!, processes[to]!),
    });
  }

  /** Breaks a TCP connection as a fault of the network does, so that its ends learn of it at different times. */
  breakConnection(one: Process<T>, other: Process<T>): void {
    this.#areResetsLate = true;
    this.tcp!.reset(one.index, other.index);
    this.#areResetsLate = false;
  }

  #sendReset(from: Process<T>, to: Process<T>): void {
    const link = this.link(from, to);
    const event = this.#delivery(from, to, to.incarnation, resetMessage());
    this.#held = this.#held.filter((held) => held.link !== link);
    this.resets.add(event);
    this.#agenda.push(resetArrival(link, this.#profile, this.#agenda.now, this.#areResetsLate), event);
  }

  #sendOverTcp(from: Process<T>, to: Process<T>, link: Link, message: T["message"]): SendOutcome {
    if (!this.tcp!.admit(from.index, to.index)) return to.status === "up" ? "lost" : "refused";
    const { now } = this.#agenda;
    const due = arrivalTime(link, this.calm ? this.#reliableProfile : this.#profile, now);
    if (link.refusals > 0 || (due < 0 && !outlastsCut(link))) {
      this.breakConnection(from, to);
      return link.refusals > 0 ? "refused" : "lost";
    }
    const event = this.#delivery(from, to, to.incarnation, message);
    if (due < 0 || isHeldBack(link, message, now, this.#system) || this.#held.some((held) => held.link === link))
      this.#held.push({ link, event, atUs: now });
    else this.#agenda.push(due, event);
    return "onItsWay";
  }

  /** The directed link between two processes. */
  link(from: Process<T>, to: Process<T>): Link {
    return this.#links[from.index]![to.index] ?? this.#addLink(from, to);
  }

  #addLink(from: Process<T>, to: Process<T>): Link {
    const connected = this.#system.connected?.(from.id, to.id) ?? false;
    const retransmits = this.#system.retransmits?.(from.id, to.id) ?? false;
    const link = new Link(this.#seed, from.id, to.id, connected, from !== to && from.host === to.host, retransmits);
    this.#links[from.index]![to.index] = link;
    return link;
  }

  /**
   * Returns the companion link that carries the datagrams of a connection. Faults on the connection's link affect it
   * too.
   */
  #datagrams(link: Link): Link {
    const { from, to, local, troubles } = link;
    link.datagrams ??= new Link(`${this.#seed}/datagrams`, from, to, false, local, false, troubles);
    link.datagrams.cuts = link.cuts;
    return link.datagrams;
  }

  /** Sends a message. A process may send to itself. */
  send(from: Process<T>, to: Process<T>, message: T["message"]): SendOutcome {
    const { now } = this.#agenda;
    if (to === from) {
      const isProgram = this.#system.retransmits?.(from.id, to.id) === true;
      const due = isProgram ? loopbackArrival(this.link(from, to), now) : now;
      this.#agenda.push(due, this.#delivery(from, to, to.incarnation, message));
      return "onItsWay";
    }
    const link = this.link(from, to);
    if (this.tcp !== null) return this.#sendOverTcp(from, to, link, message);
    const way = link.connection && this.#system.isDatagram?.(message) === true ? this.#datagrams(link) : link;
    if (way.connection && ((to.status !== "up" && !this.#isAwaited(to)) || link.refusals > 0)) {
      this.#refuse(from, to, link, message);
      const notice = to.status === "up" ? (this.#system.noticeOfRefusal?.(message) ?? null) : null;
      if (notice === null) return "refused";
      message = notice;
    }
    const profile = this.calm ? this.#reliableProfile : this.#profile;
    const due = arrivalTime(way, profile, now);
    if (due === -1) return "lost";
    const event = this.#delivery(from, to, way.connection ? to.incarnation : ANY_INCARNATION, message);
    if (due === ARRIVES_AFTER_HEAL || (link.clogs.length > 0 && isHeldBack(link, message, now, this.#system))) {
      this.#held.push({ link, event, atUs: now });
      return "onItsWay";
    }
    this.#agenda.push(due, event);
    const copy = copyArrival(way, profile, now);
    if (copy >= 0) this.#agenda.push(copy, event);
    return "onItsWay";
  }

  /**
   * Whether messages wait for the first start of a process. Without a refusal, a sender could not learn that it has
   * started too early, and the order of the processes would decide which first messages are lost.
   */
  #isAwaited({ status, incarnation }: Process<T>): boolean {
    return status === "down" && incarnation === 0 && this.#system.refusal === undefined;
  }

  /** Switches all later random draws of the network to another seed. */
  reseed(seed: string | number): void {
    this.#seed = seed;
    for (const link of this.#links.flat()) {
      if (link === undefined) continue;
      link.reseed(seed);
      link.datagrams?.reseed(`${seed}/datagrams`);
    }
  }

  /** Copies the state of another world's network. */
  takeOver(other: Network<T>, processes: readonly Process<T>[], events: EventCopies<T>): void {
    this.calm = other.calm;
    this.#seed = other.#seed;
    for (const from of processes)
      for (const to of processes) {
        const before = other.#links[from.index]![to.index];
        if (before === undefined) continue;
        const link = this.link(from, to);
        copyLinkState(link, before);
        if (before.datagrams !== null) this.#datagrams(link).sent = before.datagrams.sent;
      }
    this.#held = other.#held.map(({ link, event, atUs }) => {
      const from = processes.find(({ id }) => id === link.from)!;
      const to = processes.find(({ id }) => id === link.to)!;
      return { link: this.link(from, to), event: events.of(event), atUs };
    });
  }

  /** Sends the messages of a link that no fault holds back any more. */
  release(link: Link): void {
    if (this.#held.length === 0 || ((link.retransmits || this.tcp !== null) && link.cuts > 0)) return;
    const own = this.#held.filter((held) => held.link === link);
    const free = own
      .filter(({ event, atUs }) => !isHeldBack(link, event.payload, atUs, this.#system))
      // Over TCP, a message that stays held also holds all later ones.
      .filter((held, i) => this.tcp === null || held === own[i]);
    if (free.length === 0) return;
    const gone = new Set(free);
    this.#held = this.#held.filter((entry) => !gone.has(entry));
    // The released messages arrive after those that were in flight when the link was clogged, and before any that are
    // sent from now on.
    link.lastDueUs = Math.max(this.#agenda.now + this.#profile.latencyMinUs, link.lastDueUs);
    for (const { event } of free) this.#agenda.push(link.lastDueUs, event);
  }

  /** Drops some of the messages that faults hold back on a link. */
  discard(link: Link, isMeant: (message: T["message"]) => boolean): void {
    this.#held = this.#held.filter((held) => held.link !== link || !isMeant(held.event.payload));
  }

  /**
   * Resets the connections of a process that has exited, as the kernel does if the host is still up. Peers get the
   * reset after the messages that the process had already sent.
   */
  hangUp(ended: Process<T>, processes: Iterable<Process<T>>, inbox: readonly T["message"][]): void {
    if (this.tcp !== null) {
      for (const reset of this.resets) if (reset.process === ended) this.resets.delete(reset);
      this.tcp.hangUp(ended.index);
    }
    if (this.#system.reset === undefined || !ended.hasPower) return;
    for (const other of processes) {
      if (other === ended || other.status !== "up") continue;
      const link = this.#links[other.index]![ended.index];
      if (link === undefined || !link.connection || link.sent === 0) continue;
      const message = this.#system.reset(ended.id, other.id, { state: ended.state, inbox });
      if (message !== null) this.send(ended, other, message);
    }
  }

  /**
   * Sends "connection refused" back to the sender of a message, as the receiver's kernel does if its host is up. The
   * sender learns of it after a round trip.
   */
  #refuse(from: Process<T>, to: Process<T>, link: Link, message: T["message"]): void {
    const refusal = this.#system.refusal?.(message) ?? null;
    if (refusal === null || !to.hasPower) return;
    const profile = this.calm ? this.#reliableProfile : this.#profile;
    const back = this.link(to, from);
    const stuck = [link, back].find(({ clogs, cuts }) => clogs.length > 0 || cuts > 0);
    if (stuck !== undefined && link.retransmits) {
      // The link is blocked, so hold the refusal back. The sender keeps retrying, and learns of the refusal once it
      // gets through.
      this.#held.push({
        link: stuck,
        event: this.#delivery(to, from, from.incarnation, refusal),
        atUs: this.#agenda.now,
      });
      return;
    }
    if ([...link.clogs, ...back.clogs].some(({ sentUs }) => sentUs === undefined)) return;
    const reached = arrivalTime(link, profile, this.#agenda.now);
    const due = reached < 0 ? -1 : arrivalTime(back, profile, reached);
    if (due >= 0) this.#agenda.push(due, this.#delivery(to, from, from.incarnation, refusal));
  }

  #delivery(from: Process<T>, to: Process<T>, incarnation: number, message: T["message"]): WorldEvent<T> {
    const lane = this.#lanes.link(from.index, to.index);
    return new WorldEvent<T>(EVENT.deliver, lane, to, incarnation, from.id, message);
  }
}

/** The trace text for a message that does not arrive. */
export function describeSendOutcome(outcome: Exclude<SendOutcome, "onItsWay">, to: ProcessId): string {
  return outcome === "lost" ? `  lost on its way to ${to}` : `  ${to} takes no connection`;
}
