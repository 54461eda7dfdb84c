/**
 * Proves that reconcilers write for ever without any delay, by a state that repeats. States count as equal if they differ
 * only in versions, in the ids that the API server assigns, and in the values that derive from the clock. The last may
 * have any form, such as a hash of a random password. So the clock goes round a few readings, which makes them repeat.
 */
import { memoized } from "../../../models/kernel/index.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { isEvents, SIMULATED_ADDRESS } from "../operators/campaign/objects.ts";
import { objectsOf } from "../suites/small-worlds/api.ts";
import { CLUSTER } from "./options.ts";
import { textOfFields } from "./services.ts";
import type { State, Task } from "./state.ts";
import { TICK_US, withReconcilesPutBack } from "./turn.ts";
import { BEGIN, nextInTurn, type Steps } from "./world.ts";

const CLOCK_CYCLE_US = 3 * TICK_US;

/** The search for a proof ends after this many reconciles that change something, or this many steps. */
const RECONCILES_MAX = 100;
const STEPS_MAX = 3000;

/** Matches resource versions, UIDs, and the ends of generated names. */
const ASSIGNED = /\b9000\d{11}\b|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|-[b-df-hj-np-tv-xz24-9]{5}\b/g;
const COUNTED = /generation$|^deployment\..*\/revision/i;

/** A state at the end of a reconcile. */
interface Moment {
  /** All but the objects. It includes what the reconcile has read. */
  readonly text: string;
  /** The number of objects with each content. */
  readonly counts: ReadonlyMap<string, number>;
}

export function isHotLoop(world: Steps, start: State, recovers: boolean): boolean {
  const moments: Moment[] = [];
  let [state, cycleUs] = [start, start.nowUs];
  let waiting: readonly string[] = [];
  for (let steps = 0; steps < STEPS_MAX && moments.length < RECONCILES_MAX; steps++) {
    const actions = world.actionsOf(state).filter(({ kind }) => kind === "work" || (recovers && kind === "recovery"));
    const next = nextInTurn(actions, waiting);
    if (next.action === undefined) return false;
    const transition = world.act(state, next.action);
    // The built-in controllers would be confused if a time for which they have waited came again.
    if (next.action.who === CLUSTER && transition.state.nowUs > state.nowUs) cycleUs = transition.state.nowUs;
    state = transition.state;
    waiting = next.waiting;
    if (state.nowUs >= cycleUs + CLOCK_CYCLE_US)
      state = world.act({ ...withReconcilesPutBack(state), nowUs: cycleUs }, BEGIN).state;
    const end = transition.events.find((event) => event.kind === "end");
    if (!end?.task.hasEffect) continue;
    const moment = momentOf(state, end.task, waiting);
    // One repetition could be chance, because equal states may differ in which objects have which ids.
    if (moments.filter((earlier) => repeats(earlier, moment)).length >= 2) return true;
    moments.push(moment);
  }
  return false;
}

/** Further copies of an object make no difference, because the reconcile has read the same without them. */
function repeats(earlier: Moment, { text, counts }: Moment): boolean {
  if (earlier.text !== text || earlier.counts.size !== counts.size) return false;
  return [...earlier.counts].every(([content, count]) => (counts.get(content) ?? 0) >= count);
}

function momentOf({ store, services, processes, nowUs }: State, ended: Task, waiting: readonly string[]): Moment {
  const ofProcesses = Object.values(processes).map(({ status, queue, task, memory, listsBackwards }) => [
    [status, queue, task?.key, task?.answered, listsBackwards],
    JSON.parse(textOfFields(memory)),
  ]);
  const ofServices = Object.values(services).map((fields) => JSON.parse(textOfFields(fields)));
  const contents = Object.keys(store.tables)
    .filter((resource) => !isEvents(resource))
    .flatMap((resource) => objectsOf(store, resource).map(textOfObject));
  return {
    text: textOf([ended.key, ended.calls, ofProcesses, ofServices, nowUs, waiting]),
    counts: new Map([...Map.groupBy(contents, String)].map(([content, same]) => [content, same.length])),
  };
}

const textOfObject = memoized((object: KubeObject) => textOf(object));

function textOf(value: unknown): string {
  const isLeftOut = (key: string) => key === "managedFields" || COUNTED.test(key);
  return JSON.stringify(value, (key, part) => (isLeftOut(key) ? undefined : part))
    .replace(ASSIGNED, "*")
    .replace(SIMULATED_ADDRESS, "*");
}
