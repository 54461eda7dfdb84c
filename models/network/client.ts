/**
 * A simulated client that sends traffic to Kubernetes Services, and keeps the results. Each of its plans describes a
 * periodic series of requests, and has at most one request in progress.
 */
import {
  type BootReading,
  type ClockReading,
  emptyOrderedMap,
  type Input,
  type Machine,
  type Micros,
  ModelBug,
  mapDelete,
  mapEach,
  mapGet,
  mapSet,
  type Step,
  Turn,
} from "../kernel/index.ts";
import { clientNote as note } from "./notes.ts";
import type {
  DnsResult,
  NetworkMessage,
  TrafficClientConfig,
  TrafficClientState,
  TrafficClientTypes,
  TrafficFlow,
  TrafficOutcome,
  TrafficPending,
  TrafficPlan,
  Tuple,
} from "./types.ts";

const TICK = "tick";
/** The range of source ports, which is Linux's default ip_local_port_range. */
const FIRST_PORT = 32_768;
const PORTS = 28_232;

export const TRAFFIC_CLIENT_DEFAULTS = Object.freeze({
  kind: "trafficClient",
  domain: "cluster.local",
  dns: "",
  timeoutUs: 1_000_000,
  resultsMax: 64,
} as const);

type Types = TrafficClientTypes;
type Reply = Extract<NetworkMessage, { readonly kind: "netReply" }>;

/** The working state of a traffic client during one step. */
class ClientTurn extends Turn<Types> {
  constructor(clock: ClockReading, state: TrafficClientState) {
    super(clock, copyOf(state));
  }

  get config(): TrafficClientConfig {
    return this.state.config;
  }

  newId(): string {
    const { state } = this;
    state.ids += 1;
    return `${this.config.id}/${state.bootedAt}/${state.ids}`;
  }

  keep(pending: TrafficPending): void {
    this.state.pending = mapSet(this.state.pending, pending.id, pending);
  }

  drop({ id }: TrafficPending): void {
    this.state.pending = mapDelete(this.state.pending, id);
  }

  /** Sets the timer for the next request or timeout, and finishes the step. */
  override end(): Step<Types> {
    const { state } = this;
    const due = nextDue(state);
    if (due !== state.wakeAt) {
      if (due === 0) this.cancelTimer(TICK);
      else this.setTimer(TICK, Math.max(0, due - this.now));
      state.wakeAt = due;
    }
    return super.end();
  }
}

function copyOf(state: TrafficClientState): TrafficClientState {
  return {
    kind: "trafficClient",
    config: state.config,
    bootedAt: state.bootedAt,
    requests: state.requests,
    ids: state.ids,
    ports: state.ports,
    begun: state.begun,
    flows: state.flows,
    pending: state.pending,
    results: state.results,
    wakeAt: state.wakeAt,
  };
}

export const trafficClient: Machine<Types> = {
  boot(_durable: null, config: TrafficClientConfig, reading: BootReading): Step<Types> {
    const turn = new ClientTurn(reading, {
      kind: "trafficClient",
      config,
      bootedAt: reading.now,
      requests: 0,
      ids: 0,
      ports: 0,
      begun: config.plans.map(() => 0),
      flows: config.plans.map(() => null),
      pending: emptyOrderedMap(),
      results: [],
      wakeAt: 0,
    });
    return turn.end();
  },
  step(state: TrafficClientState, input: Input<Types>): Step<Types> {
    const turn = new ClientTurn(input, state);
    if (input.kind === "timer" && input.name === TICK) {
      turn.state.wakeAt = 0;
      tick(turn);
    } else if (input.kind === "receive") receive(turn, input.message);
    return turn.end();
  },
  disk: { empty: null, write: nothingIsWritten, pieces: nothingIsWritten },
};

function nothingIsWritten(): never {
  throw new ModelBug("a traffic client writes nothing to disk");
}

/**
 * Returns the time at which a traffic client begins the next request of the series (plan) at index `at`, or 0 if that
 * series has no requests left.
 */
function planDue({ config, begun, bootedAt }: TrafficClientState, at: number): Micros {
  const { startsAfterUs, everyUs, times } = config.plans[at]!;
  const count = begun[at]!;
  return times > 0 && count >= times ? 0 : bootedAt + startsAfterUs + count * everyUs;
}

function nextDue(state: TrafficClientState): Micros {
  let due = Number.MAX_SAFE_INTEGER;
  state.config.plans.forEach((_, at) => {
    const next = planDue(state, at);
    if (next > 0) due = Math.min(due, next);
  });
  mapEach(state.pending, "", null, ({ deadline }) => {
    due = Math.min(due, deadline);
  });
  return due === Number.MAX_SAFE_INTEGER ? 0 : due;
}

function tick(turn: ClientTurn): void {
  mapEach(turn.state.pending, "", null, (pending) => {
    if (pending.deadline <= turn.now) end(turn, pending, "timedOut", "");
  });
  turn.config.plans.forEach((plan, at) => {
    const due = planDue(turn.state, at);
    if (due === 0 || due > turn.now) return;
    turn.state.begun = turn.state.begun.with(at, turn.state.begun[at]! + 1);
    begin(turn, plan, at);
  });
}

function begin(turn: ClientTurn, plan: TrafficPlan, at: number): void {
  let isBusy = false;
  mapEach(turn.state.pending, "", null, (pending) => {
    if (pending.plan === at) isBusy = true;
  });
  if (isBusy) {
    turn.note(note.busy);
    return;
  }
  turn.state.requests += 1;
  const number = turn.state.requests;
  const deadline = turn.now + turn.config.timeoutUs;
  const base = { plan: at, number, sentAt: turn.now, deadline };
  const flow = turn.state.flows[at]!;
  const { target } = plan;
  if (flow !== null && !(flow.failed && target.kind === "service")) {
    goOn(turn, { ...base, id: "", stage: "data", flow });
    return;
  }
  if (target.kind === "address" || target.kind === "node") {
    const address = target.kind === "address" ? target.address : "";
    connect(turn, plan, { ...base, id: "", stage: "open", flow: null }, address);
    return;
  }
  const id = turn.newId();
  turn.keep({ ...base, id, stage: "name", flow });
  const isLookup = target.kind === "lookup";
  const name = isLookup ? target.name : `${target.name}.${target.namespace}.svc.${turn.config.domain}`;
  turn.send(turn.config.dns, { kind: "dnsQuery", id, name, type: isLookup ? target.type : "A" });
}

/** Sends the next request on an existing flow. */
function goOn(turn: ClientTurn, pending: TrafficPending): void {
  turn.note(note.reused);
  sendData(turn, { ...pending, id: turn.newId(), stage: "data" });
}

/**
 * Opens a new TCP connection or UDP flow for a request, with its own source port. The client sends each new flow
 * through the next of its nodes' proxies. An empty `address` means the address of that proxy's node.
 */
function connect(turn: ClientTurn, plan: TrafficPlan, pending: TrafficPending, address: string): void {
  const { config } = turn;
  turn.state.ports += 1;
  const { ports } = turn.state;
  const network = config.networks[ports % config.networks.length]!;
  const tuple: Tuple = {
    protocol: plan.protocol,
    source: config.address,
    sourcePort: FIRST_PORT + (ports % PORTS),
    destination: address === "" ? network.address : address,
    destinationPort: plan.port,
  };
  const flow: TrafficFlow = { network: network.id, tuple, peer: "", requests: 0, failed: false };
  const next: TrafficPending = { ...pending, id: turn.newId(), flow };
  if (plan.protocol === "UDP") sendData(turn, { ...next, stage: "data" });
  else {
    turn.keep({ ...next, stage: "open" });
    turn.send(network.id, { kind: "netPacket", packet: { id: next.id, tuple, step: "open", peer: "" } });
  }
}

function sendData(turn: ClientTurn, pending: TrafficPending): void {
  const flow = { ...pending.flow!, requests: pending.flow!.requests + 1 };
  turn.keep({ ...pending, stage: "data", flow });
  const { tuple, peer, network } = flow;
  turn.send(network, { kind: "netPacket", packet: { id: pending.id, tuple, step: "data", peer } });
}

function receive(turn: ClientTurn, message: Types["message"]): void {
  if (message.kind !== "dnsAnswer" && message.kind !== "netReply") return;
  const pending = mapGet(turn.state.pending, message.id);
  if (pending === undefined) {
    turn.note(note.late);
    return;
  }
  if (message.kind === "dnsAnswer") named(turn, pending, message.result);
  else replied(turn, pending, message);
}

function named(turn: ClientTurn, pending: TrafficPending, { code, records }: DnsResult): void {
  if (turn.config.plans[pending.plan]!.target.kind === "lookup") {
    end(turn, pending, records.length > 0 ? "answered" : "noSuchName", "");
    return;
  }
  const addresses = records.filter(({ type }) => type === "A");
  if (code !== "NOERROR" || addresses.length === 0) {
    end(turn, pending, "noSuchName", "");
    return;
  }
  turn.drop(pending);
  // The last datagram got no answer, but the service still has the same address: stay with the flow.
  if (pending.flow !== null && addresses.some(({ value }) => value === pending.flow!.tuple.destination)) {
    goOn(turn, pending);
    return;
  }
  const { value } = addresses[pending.number % addresses.length]!;
  connect(turn, turn.config.plans[pending.plan]!, pending, value);
}

function replied(turn: ClientTurn, pending: TrafficPending, { outcome, pod, peer }: Reply): void {
  if (pending.stage !== "open" || outcome !== "answered") {
    end(turn, pending, outcome, pod);
    return;
  }
  turn.drop(pending);
  sendData(turn, { ...pending, id: turn.newId(), flow: { ...pending.flow!, peer } });
}

/**
 * Ends a request of a traffic client, and stores its result. Its connection or UDP flow is reused if it has carried
 * fewer than `requestsPerFlow` requests and, for TCP, this request was answered.
 */
function end(turn: ClientTurn, pending: TrafficPending, outcome: TrafficOutcome, pod: string): void {
  const { config } = turn;
  const plan = config.plans[pending.plan]!;
  turn.drop(pending);
  turn.note(note[outcome]);
  const { flow } = pending;
  const goesOn = flow !== null && flow.requests < plan.requestsPerFlow;
  const isWhole = plan.protocol === "UDP" || outcome === "answered";
  const nextFlow = goesOn && isWhole ? { ...flow, failed: outcome !== "answered" } : null;
  turn.state.flows = turn.state.flows.with(pending.plan, nextFlow);
  if (flow !== null && plan.protocol === "TCP" && outcome === "answered" && !goesOn)
    turn.send(flow.network, {
      kind: "netPacket",
      packet: { id: turn.newId(), tuple: flow.tuple, step: "close", peer: flow.peer },
    });
  const { protocol, port: destinationPort } = plan;
  const unsent: Tuple = { sourcePort: 0, destination: "", protocol, source: config.address, destinationPort };
  const result = {
    number: pending.number,
    plan: plan.name,
    sentAt: pending.sentAt,
    endedAt: turn.now,
    tuple: flow?.tuple ?? unsent,
    network: flow?.network ?? "",
    outcome,
    pod,
  };
  turn.state.results = [...turn.state.results, result].slice(-config.resultsMax);
}
