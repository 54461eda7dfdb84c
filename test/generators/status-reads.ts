/** Records which fields of statuses a component reads while it runs alone, and whether it finds them. */
import { decode, encode } from "../../models/apiserver/storage/codec.ts";
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { Machine } from "../../models/kernel/index.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { runScenario } from "../../src/engine/harness/run/run.ts";
import type { Scenario } from "../../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../src/engine/harness/suite/suite.ts";
import type { ProcessSpec } from "../../src/engine/simulator/system.ts";
import { apiServerWith } from "../../src/kubernetes/cluster/system/api-server-machine.ts";

type Message = ClusterTypes["message"];

/** The kinds of processes that are the subject of a component run, and get their objects from the API. */
const CLIENTS = ["controllerManager", "scheduler", "kubelet", "proxy"];

/**
 * Runs scenarios of one component. Adds the fields that its steps read to `reads`, such as
 * `Pod.status.conditions.reason`, each with whether any read has found a value. Reads of a copy that the component has
 * made are not seen.
 */
export function recordStatusReads(suite: AnySuite, scenarios: readonly Scenario[], reads: Map<string, boolean>): void {
  let isStepping = false;

  /** Returns a copy of an object, or of a part of its status, that records the reads of that status. */
  function watched<T>(value: T, path: string): T {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((element) => watched(element, path)) as T;
    const isWatched = (key: string) => path.includes(".") || key === "status";
    const copy = Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, isWatched(key) ? watched(inner, `${path}.${key}`) : inner]),
    );
    return new Proxy(copy, {
      get(_, key: string) {
        if (isStepping && typeof key === "string" && key !== "toJSON" && isWatched(key))
          reads.set(`${path}.${key}`, reads.get(`${path}.${key}`) || copy[key] !== undefined);
        return copy[key];
      },
    }) as T;
  }

  const watchedObject = (object: KubeObject) => watched(object, object.kind);

  function withWatchedObjects(message: Message): Message {
    if (message.kind === "apiWatchEvents")
      return { ...message, events: message.events.map((one) => ({ ...one, object: watchedObject(one.object) })) };
    if (message.kind !== "apiAnswer" || message.response.kind === "status") return message;
    const { response } = message;
    return response.kind === "list"
      ? { ...message, response: { ...response, items: response.items.map(watchedObject) } }
      : { ...message, response: { ...response, object: watchedObject(response.object) } };
  }

  function recording(machine: Machine<ClusterTypes>): Machine<ClusterTypes> {
    return {
      ...machine,
      step(state, input) {
        const given = input.kind === "receive" ? { ...input, message: withWatchedObjects(input.message) } : input;
        isStepping = true;
        const step = machine.step(state, given);
        isStepping = false;
        // No proxy may reach the cache of stored objects, which later tests share.
        const effects = step.effects.map((one) => (one.kind === "send" ? JSON.parse(JSON.stringify(one)) : one));
        return { ...step, effects };
      },
    };
  }

  /** The API server gets its objects from the store. */
  const server = apiServerWith({ encode, decode: (stored) => watchedObject(decode(stored)) });

  const system: AnySuite["system"] = (scenario) => {
    const whole = suite.system(scenario);
    const all: readonly ProcessSpec<ClusterTypes>[] = whole.processes;
    const subject = all.find(({ config }) => CLIENTS.includes(config.kind));
    const processes = all.map((one) => {
      if (one === subject) return { ...one, machine: recording(one.machine) };
      const isSubject = subject === undefined && one.config.kind === "apiServer";
      return isSubject ? { ...one, machine: recording(server as unknown as Machine<ClusterTypes>) } : one;
    });
    return { ...whole, processes };
  };
  for (const scenario of scenarios) {
    const { verdict } = runScenario({ ...suite, system, properties: [] }, scenario);
    if (verdict.kind !== "holds") throw new Error(`A run has not completed: ${JSON.stringify(verdict)}`);
  }
}
