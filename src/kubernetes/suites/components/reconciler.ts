/**
 * Component runs in which writes take effect. The component works until it is idle and reacts to a few changes, so
 * properties can also notice a missing action.
 */
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type Machine, NO_EFFECTS } from "../../../../models/kernel/index.ts";
import { type Arbitrary, fc } from "../../../engine/harness/fast-check.ts";
import type { ProcessSpec, System } from "../../../engine/simulator/system.ts";
import type { NetworkSystem } from "../../cluster/scenario/network.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { kubectl } from "../shared/episode.ts";
import type { Action, ObjectRef } from "../shared/features/lifecycle/actions.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import { type Component, listOf } from "./component.ts";
import { storingApi } from "./storing-api.ts";

/** A controller or kube-proxy, as runs with a storing API test it. */
export interface Reconciler extends Pick<Component, "properties" | "subject" | "weight"> {
  /** The length of a run. An action is missing if it is overdue at two renewals of the manager's lease, 2 s apart. */
  readonly durationMs: number;
  readonly inputs: Arbitrary<Inputs>;
}

interface Inputs {
  /** The objects that the component finds, with their statuses. */
  readonly objects: readonly ManifestSpec[];
  readonly workload: readonly ClusterOperation[];
  /** The settings of a controller. */
  readonly settings?: object;
  /** The requests of the proxy's clients. */
  readonly traffic?: NetworkSystem["traffic"];
}

export const PROXY = "proxy";

/** Generates the time of a change. Some changes come while the component still reacts to the last one. */
export const changeTime = fc.constantFrom(300, 301, 303, 700, 1400);

export function inOrder(actions: readonly (readonly [atMs: number, Action])[]): readonly ClusterOperation[] {
  return actions.toSorted(([one], [other]) => one - other).flatMap(([atMs, act]) => act(atMs));
}

/** Generates the operations of up to `countMax` actions. */
export function changes(action: Arbitrary<Action>, countMax: number): Arbitrary<readonly ClusterOperation[]> {
  return listOf(fc.tuple(changeTime, action), 0, countMax).map(inOrder);
}

export function patching(object: ObjectRef, patch: object): Action {
  return (atMs) => [kubectl.patch(atMs, 0, object, patch as ManifestSpec)];
}

export function reporting(object: ObjectRef, status: object): Action {
  return (atMs) => [{ ...kubectl.patch(atMs, 0, object, { status }), subresource: "status" } as ClusterOperation];
}

export function deleting(object: ObjectRef, options: object = {}): Action {
  return (atMs) => [{ ...kubectl.delete(atMs, 0, object), ...options }];
}

export function applying(manifest: ManifestSpec): Action {
  return (atMs) => [kubectl.apply(atMs, 0, [manifest])];
}

/** Generates the scenarios of a reconciler. Their other fields are those of `base`. */
export function reconcilerScenarios(component: string, { durationMs, inputs }: Reconciler, base: ClusterScenario) {
  const phases = { ...base.phases, chaosMs: durationMs };
  return inputs.map(({ objects, workload, settings, traffic }) => {
    const config = settings && { ...base.system.config, controllers: { [component]: settings } };
    const system = { ...base.system, objects, ...(config && { config }), ...(traffic && { nodes: 2, traffic }) };
    return { ...base, component, phases, system, workload } as ClusterScenario;
  });
}

/**
 * Returns the processes of a reconciler's run: the API, kubectl, and either a manager with one controller, or the proxy
 * of the first node with its clients.
 */
export function reconcilerSystem(name: string, suite: ClusterSuite, scenario: ClusterScenario): System<ClusterTypes> {
  const { objects, nodes } = scenario.system;
  const size = { masters: 1, nodes: name === PROXY ? Math.max(1, nodes) : 0 };
  const whole = suite.system({ ...scenario, system: { ...scenario.system, ...size, objects: [] } });
  const member = whole.processes.map(({ config }) => config).find((config) => config.kind === "member")!;
  const proxy = whole.processes.find(({ config }) => config.kind === "proxy");
  const processes = whole.processes.flatMap((process): ProcessSpec<ClusterTypes>[] => {
    const { config } = process;
    switch (config.kind) {
      case "apiServer":
        return [{ ...process, machine: storingApi(objects.map(asKubeObject), member) }];
      case "controllerManager":
        return name === PROXY ? [] : [{ ...process, config: { ...config, controllers: [name] } }];
      case "runtime":
        return [{ ...process, machine: answering(process.machine) }];
      case "trafficClient": {
        const networks = config.networks.filter(({ id }) => id === proxy!.id);
        return networks.length === 0 ? [] : [{ ...process, config: { ...config, networks } }];
      }
      default:
        return config.kind === "kubectl" || process === proxy ? [process] : [];
    }
  });
  return { ...whole, processes };
}

/** Returns a runtime that only answers packets, as if a pod listened at every address. */
function answering(runtime: Machine<ClusterTypes>): Machine<ClusterTypes> {
  return {
    boot: (...given) => ({ state: runtime.boot(...given).state, effects: NO_EFFECTS }),
    step(state, input) {
      if (input.kind !== "receive" || input.message.kind !== "netDeliver") return { state, effects: NO_EFFECTS };
      const { packet, client, address } = input.message;
      const message = { kind: "netDelivered", packet, client, outcome: "answered", pod: "", peer: address } as const;
      return { state, effects: [{ kind: "send", to: input.from, message }] };
    },
    disk: runtime.disk,
  };
}
