/**
 * Turns a path of a small world into scenarios of a whole cluster. Each step gets a span of time, and faults hold back
 * each message until the span of the step that delivers it.
 */
import { simplifySteps, statesAlong } from "../../../engine/explorer/transition-system.ts";
import { type ClusterScenario, scenarioWith } from "../../cluster/scenario/scenario.ts";
import { API_WRITE } from "../../cluster/system/digest.ts";
import { clusterOf } from "./cluster.ts";
import { laggingIn, nameOf, SUBJECT } from "./turn.ts";
import type { UserRequest, WorldSpec, WorldState } from "./types.ts";
import { CLOCK_BACK_US, type Move, type World } from "./world.ts";

const API = "api-1";
const MANAGER = "controller-manager-1";
const SCHEDULER = "scheduler-1";

/** The time at which the cluster is up, the time between two requests of the user, and that for the setup to settle. */
const START_MS = 8000;
const REQUEST_MS = 20;
const SETUP_MS = 20_000;

/** The timeout of requests on a path on which one of them times out. */
const SHORT_TIMEOUT_MS = 5000;

const STEP_MS = 100;

/** How long a new manager needs to become the leader, and informers need to notice that the API server has restarted. */
const ELECTION_MS = 20_000;
const RECONNECTION_MS = 3000;

/** How long the cluster needs for some kinds of step, beyond {@link STEP_MS}. */
const DURATIONS_MS: Partial<Record<Move["kind"], number>> = {
  start: 2000,
  succeed: 1000,
  stop: 2000,
  report: 11_000,
  fail: 3000,
  loseAnswer: SHORT_TIMEOUT_MS,
  timeOut: SHORT_TIMEOUT_MS,
};

/** The kinds of step in which a user or a node writes. */
const WRITES: readonly Move["kind"][] = ["edit", "start", "succeed", "stop", "report"];

/** A step with the state after it. It is prepared from `readyMs` on, and happens from `fromMs` to `toMs`. */
interface Span {
  readonly move: Move;
  readonly state: WorldState;
  readonly readyMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** If set, the API server restarts at `readyMs`, and the informer of this resource gets its new list only at its relist. */
  readonly broken: string | undefined;
}

interface Variant {
  readonly holdsNodes: boolean;
  /** Whether a watch breaks before the first event that it loses, instead of just before its new list. */
  readonly breaksEarly: boolean;
}

/** Yields scenarios that imitate a path: two for a form of it with fewer delays, and one for the path as it is. */
export function* imitations(world: World, steps: readonly string[]): Generator<ClusterScenario> {
  const simpler = simplifySteps(world, steps, (state, action) => world.moveOf(state, action).kind === "delivery");
  yield imitation(world, simpler, { holdsNodes: true, breaksEarly: true });
  yield imitation(world, simpler, { holdsNodes: false, breaksEarly: false });
  yield imitation(world, steps, { holdsNodes: true, breaksEarly: false });
}

function imitation(world: World, steps: readonly string[], { holdsNodes, breaksEarly }: Variant): ClusterScenario {
  const { spec } = world;
  const setup = timed(spec.setup ?? [], START_MS);
  const spans = spansOf(world, steps, breaksEarly);
  const endMs = spans.at(-1)!.toMs;
  const first = (kind: Move["kind"]) => spans.find(({ move }) => move.kind === kind);
  const jobMs = (first("succeed")?.fromMs ?? endMs) - (first("start")?.fromMs ?? START_MS);
  const timeoutMs = (first("loseAnswer") ?? first("timeOut")) ? SHORT_TIMEOUT_MS : undefined;
  const workload = spans.flatMap(({ move, fromMs }) => (move.kind === "edit" ? timed(move.edit.requests, fromMs) : []));
  const faults = [
    faultsOf(spans, spec),
    heldLists(spans),
    heldEvents(spans),
    heldCalls(spans),
    holdsNodes ? heldNodes(spans, spec) : [],
  ];
  return scenarioWith({
    system: clusterOf(spec, Math.max(jobMs, STEP_MS), timeoutMs),
    clock: { driftMax: 0, skewMaxUs: 0 },
    workload: [...setup, ...workload],
    faults: faults.flat().sort((a, b) => a.atMs - b.atMs),
    phases: { chaosMs: endMs + STEP_MS },
  });
}

function timed(requests: readonly UserRequest[], fromMs: number): readonly UserRequest[] {
  return requests.map((request, i) => ({ ...request, atMs: fromMs + 1 + i * REQUEST_MS }));
}

function spansOf(world: World, steps: readonly string[], breaksEarly: boolean): readonly Span[] {
  const first: Move = { kind: "edit", edit: { name: "", requests: world.spec.first ?? [] } };
  const path: Pick<Span, "move" | "state">[] = [{ move: first, state: world.initial }];
  for (const [step, state] of statesAlong(world, steps))
    path.push({ move: world.moveOf(path.at(-1)!.state, step), state });
  const breaks = new Map<number, string>();
  for (const [i, { move }] of path.entries()) {
    if (move.kind !== "relist") continue;
    const [resource] = laggingIn(path[i - 1]!.state) as [string];
    const oldestIn = ({ state }: (typeof path)[number]) => state.watches[resource]?.events[0];
    breaks.set(breaksEarly ? path.findIndex((one) => oldestIn(one) === oldestIn(path[i - 1]!)) : i, resource);
  }
  const spans: Span[] = [];
  for (const [i, { move, state }] of path.entries()) {
    const { toMs: readyMs = START_MS + SETUP_MS, state: before = state } = spans.at(-1) ?? {};
    const waitMs = (actionOf(move).kind === "elect" ? ELECTION_MS : 0) + (breaks.has(i) ? RECONNECTION_MS : 0);
    const fromMs = readyMs + waitMs + (state.now - before.now) / 1000;
    const requestsMs = move.kind === "edit" ? move.edit.requests.length * REQUEST_MS : 0;
    const toMs = fromMs + STEP_MS + requestsMs + (DURATIONS_MS[move.kind] ?? 0);
    spans.push({ move, state, readyMs, fromMs, toMs, broken: breaks.get(i) });
  }
  return spans;
}

/** Returns a move without the fault that its request meets. */
function actionOf(move: Move): Move {
  return "during" in move ? move.during! : move;
}

type Fault = { readonly atMs: number } & Readonly<Record<string, unknown>>;

/** Returns the first span from a position on after which something no longer waits. */
function endOf(spans: readonly Span[], from: number, isWaiting: (state: WorldState) => boolean): Span {
  const last = spans.at(-1)!;
  return spans.slice(from).find(({ state }) => !isWaiting(state)) ?? { ...last, readyMs: last.toMs, fromMs: last.toMs };
}

/** Returns the fault that holds back the messages with a name that are sent between two times, until a third. */
function held(from: string, to: string, name: string, fromMs: number, toMs: number, untilMs: number): Fault {
  const times = { atMs: fromMs, durationMs: untilMs - fromMs, onlyFirstMs: toMs - fromMs };
  return { kind: "clog", ...times, from, to, messages: [name] };
}

/** A restart of the API server makes every informer list again, and loses the requests that are on their way. */
function restartOfApi(atMs: number): Fault {
  return { kind: "kill", atMs, target: API, downMs: STEP_MS };
}

/** An informer gets its list only at the step in which the small world has it. */
function heldLists(spans: readonly Span[]): readonly Fault[] {
  return spans.flatMap(({ move, state, readyMs, fromMs, broken }, i) => {
    const until = (untilMs: number) => (resource: string) =>
      held(MANAGER, API, `apiCall list ${resource}`, readyMs, untilMs, untilMs);
    const ofStart = actionOf(move).kind === "elect" ? Object.keys(state.watches).map(until(fromMs)) : [];
    if (broken === undefined) return ofStart;
    const relist = spans.slice(i).find((span) => span.move.kind === "relist")!;
    return [...ofStart, restartOfApi(readyMs), until(relist.fromMs)(broken)];
  });
}

function faultsOf(spans: readonly Span[], { nodes = 1 }: WorldSpec): readonly Fault[] {
  return spans.flatMap(({ move, fromMs, state }, i): Fault[] => {
    const lasting = (isWaiting: (state: WorldState) => boolean) => endOf(spans, i, isWaiting).readyMs - fromMs;
    switch (move.kind) {
      case "fail":
        return [restartOfApi(fromMs + STEP_MS)];
      case "restart":
        return [{ kind: "kill", atMs: fromMs, target: MANAGER, downMs: lasting(({ slots }) => slots.length === 0) }];
      case "clockBack":
        return [{ kind: "clockJump", atMs: fromMs, target: MANAGER, byMs: -CLOCK_BACK_US / 1000 }];
      case "silence": {
        const partition = { kind: "partition", atMs: fromMs, side: [`node-${nodes}`] };
        return state.silent === "" ? [] : [{ ...partition, durationMs: lasting(({ silent }) => silent !== "") }];
      }
      default:
        return [];
    }
  });
}

/**
 * The events that the cluster sends during a step arrive with the newest one that waits after it in the small world.
 * If each request of an edit has made an event, these arrive one by one.
 */
function heldEvents(spans: readonly Span[]): readonly Fault[] {
  const resources = new Set(spans.flatMap(({ state }) => Object.keys(state.watches)));
  return [...resources].flatMap((resource) => {
    const eventsIn = (state: WorldState | undefined) => state?.watches[resource]?.events ?? [];
    return spans.flatMap(({ move, state, fromMs }, i) => {
      const added = eventsIn(state).filter((event) => !eventsIn(spans[i - 1]?.state).includes(event));
      const requests = move.kind === "edit" ? move.edit.requests.length : 1;
      const events = added.slice(added.length >= requests ? -requests : -1);
      const nextMs = endOf(spans, i, (later) => eventsIn(later).at(-1) === added.at(-1)).fromMs;
      return events.map((event, n) => {
        const end = endOf(spans, i, (later) => eventsIn(later).includes(event));
        // If a write makes the informer lag too far, the oldest event arrives after that write.
        const untilMs = WRITES.includes(end.move.kind) ? Math.max(end.fromMs, end.toMs - STEP_MS / 2) : end.fromMs;
        const sentMs = fromMs + n * REQUEST_MS;
        const toMs = event === added.at(-1) ? nextMs : sentMs + REQUEST_MS;
        return held(API, MANAGER, `apiWatchEvents ${resource}`, sentMs, toMs, untilMs);
      });
    });
  });
}

/** A lost answer or request is held back until nobody waits for it any more. */
function heldCalls(spans: readonly Span[]): readonly Fault[] {
  const callsIn = (state: WorldState | undefined) => state?.slots[SUBJECT]?.calls ?? [];
  return spans.flatMap(({ move, state, readyMs, fromMs, toMs }, i) => {
    const answers = callsIn(state).flatMap((call): Fault[] => {
      if (callsIn(spans[i - 1]?.state).includes(call)) return [];
      const end = endOf(spans, i, (later) => callsIn(later).includes(call));
      if (end.move.kind !== "loseAnswer") return [held(API, MANAGER, "apiAnswer", fromMs, toMs, end.fromMs)];
      // The periods of the cluster's controllers need not begin when those of the small world do, so wait for the request.
      const on = { process: MANAGER, effect: "send", detail: call.name };
      return [
        { ...held(API, MANAGER, "apiAnswer", readyMs, readyMs + REQUEST_MS, readyMs + SHORT_TIMEOUT_MS + STEP_MS), on },
      ];
    });
    if (!("request" in move)) return answers;
    const untilMs = move.kind === "fail" ? toMs : endOf(spans, i, ({ late }) => late.length > 0).fromMs;
    return [...answers, held(MANAGER, API, nameOf(move.request!), fromMs, fromMs + STEP_MS, untilMs)];
  });
}

/** The scheduler and the kubelets write only during the steps of the nodes. */
function heldNodes(spans: readonly Span[], { nodes = 1 }: WorldSpec): readonly Fault[] {
  const between = (from: string, kinds: readonly Move["kind"][]) =>
    spans.flatMap(({ move, readyMs }, i) => {
      if (kinds.includes(move.kind) || (i > 0 && !kinds.includes(spans[i - 1]!.move.kind))) return [];
      const untilMs = spans.slice(i).find((span) => kinds.includes(span.move.kind))?.fromMs ?? spans.at(-1)!.toMs;
      return held(from, API, API_WRITE, readyMs, untilMs, untilMs);
    });
  const kubelets = Array.from({ length: nodes }, (_, i) => `kubelet-${i + 1}`);
  const ofKubelets = kubelets.flatMap((id) => between(id, ["start", "succeed", "stop", "report"]));
  return [...between(SCHEDULER, ["start"]), ...ofKubelets];
}
