/** Adds runs of single components to a suite with a cluster. */
import * as Schema from "effect/Schema";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import { fc } from "../../../engine/harness/fast-check.ts";
import { described } from "../../../engine/harness/schema.ts";
import type { Profile } from "../../../engine/harness/suite.ts";
import type { ProcessSpec, System } from "../../../engine/simulator/system.ts";
import type { ScenarioError } from "../../../raft/etcd/name-checks.ts";
import { refusalOf } from "../../cluster/manifests/index.ts";
import { type ClusterScenario, scenarioWith } from "../../cluster/scenario/scenario.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { stubApi } from "../../cluster/system/stub-api.ts";
import { stubApiWithEvents } from "../../cluster/system/stub-api-with-events.ts";
import { clusterSystem } from "../../cluster/system/system.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import type { Component } from "./component.ts";
import { type Reconciler, reconcilerScenarios, reconcilerSystem } from "./reconciler.ts";

type Components = Readonly<Record<string, Component | Reconciler>>;

/** The component that a scenario runs alone, or undefined if it runs a whole cluster. */
function componentOf(scenario: ClusterScenario): string | undefined {
  return (scenario as { readonly component?: string }).component;
}

/** Returns the field by which the scenarios of a suite name one of its components. */
export function componentField(components: Components) {
  const description =
    "Runs only this component. It finds `system.objects` with their statuses. Only the properties of its decisions are checked.";
  return { component: Schema.optionalKey(described(Schema.Literals(Object.keys(components)), description)) };
}

/** The length of a generated run. It is long enough for a component's first decisions, and ends before any retry. */
const DURATION_MS = 50;

const USUAL_WEIGHT = 2;

/** The number of component runs after each generated run in the profile `start`, which must end within seconds. */
const START_COUNT = 10;

/**
 * Returns a suite that can run each of these components alone.
 *
 * @param count how many such runs a campaign makes after each generated run
 * @param withDefaults returns a scenario of the suite that has these parts
 */
export function withComponentRuns(
  suite: ClusterSuite,
  components: Components,
  count: number,
  withDefaults = scenarioWith,
): ClusterSuite {
  const system: ClusterSuite["system"] = (scenario) => {
    const name = componentOf(scenario);
    if (name === undefined) return suite.system(scenario);
    const component = components[name]!;
    return "inputs" in component ? reconcilerSystem(name, suite, scenario) : systemWithOnly(name, component, scenario);
  };
  const base = withDefaults({ system: { nodes: 0 }, phases: { chaosMs: DURATION_MS } });
  const scenarios = Object.entries(components).map(([name, one]) => ({
    weight: one.weight ?? USUAL_WEIGHT,
    arbitrary: "inputs" in one ? reconcilerScenarios(name, one, base) : scenariosOf(name, one, base),
  }));
  return {
    ...suite,
    system,
    ...(suite.notes && { notes: { ...suite.notes, system } }),
    propertiesOf: (scenario) => components[componentOf(scenario) ?? ""]?.properties,
    contradiction(scenario) {
      const component = components[componentOf(scenario) ?? ""];
      return suite.contradiction(scenario) ?? (component === undefined ? null : componentError(component, scenario));
    },
    componentRuns: {
      of: { arbitrary: suite.arbitrary, system },
      arbitrary: fc.oneof(...scenarios),
      count: ({ name }: Profile) => (name === "start" ? START_COUNT : count),
    },
  };
}

/** Generates the scenarios of a component, by adding its objects and its varied settings to `base`. */
function scenariosOf(name: string, { objects, variedSettings }: Component, base: ClusterScenario) {
  const drawn = objects.map((objects) => ({ ...base, component: name, system: { ...base.system, objects } }));
  if (variedSettings === undefined) return drawn;
  return fc.tuple(drawn, variedSettings).map(([scenario, settings]) => {
    const config = { ...base.system.config, controllers: { [name]: settings } };
    return { ...scenario, system: { ...scenario.system, config } };
  });
}

/** Returns the first master of a scenario's cluster, with only one component and a stub in place of its API server. */
function systemWithOnly(name: string, component: Component, { system: spec }: ClusterScenario): System<ClusterTypes> {
  const whole = clusterSystem({ ...spec, masters: 1, nodes: 0 });
  const stub = component.seesOwnWrites ? stubApiWithEvents : stubApi;
  const processes = whole.processes.flatMap((process): ProcessSpec<ClusterTypes>[] => {
    const { config } = process;
    if (config.kind === "apiServer")
      return [{ ...process, machine: stub(spec.objects.map(asKubeObject)) as unknown as Machine<ClusterTypes> }];
    if (name === "scheduler") return config.kind === "scheduler" ? [process] : [];
    if (config.kind !== "controllerManager") return [];
    const settings = { [name]: { ...component.settings, ...config.settings[name] } };
    return [{ ...process, config: { ...config, controllers: [name], settings } }];
  });
  return { ...whole, processes };
}

/** Returns the first part of a scenario that a run of one component cannot have, or that leaves it no decision. */
function componentError(
  component: Component | Reconciler,
  { system, workload, faults, phases }: ClusterScenario,
): ScenarioError | null {
  const durationMs = "inputs" in component ? component.durationMs : DURATION_MS;
  if (workload.length > 0 && !("inputs" in component))
    return { path: ["workload"], message: "Not valid with this `component`: its run has no kubectl" };
  if (faults.length > 0) return { path: ["faults"], message: "Not valid with `component`: such a run has no faults" };
  for (const [i, object] of system.objects.entries()) {
    const message = refusalOf(asKubeObject(object));
    if (message !== null) return { path: ["system", "objects", i], message };
  }
  if (phases.chaosMs < durationMs)
    return {
      path: ["phases", "chaosMs"],
      message: `Expected at least ${durationMs}, in which a component can decide`,
    };
  if (system.objects.map(asKubeObject).some(component.subject.is)) return null;
  return {
    path: ["system", "objects"],
    message: `The component has nothing to decide without ${component.subject.name}`,
  };
}
