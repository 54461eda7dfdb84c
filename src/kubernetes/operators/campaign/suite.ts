/** The suite for an operator that is checked with the built-in properties, so the user need not write any. */

import * as Schema from "effect/Schema";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { countOf, joinCounts, unmetCounts } from "../../../engine/checkers/obligations.ts";
import type { Property } from "../../../engine/checkers/property.ts";
import { remark } from "../../../engine/checkers/remarks.ts";
import { decode, withDefault } from "../../../engine/harness/suite/schema.ts";
import type { FaultPlan } from "../../../engine/harness/suite/search-hooks.ts";
import type { AnySuite, Profile } from "../../../engine/harness/suite/suite.ts";
import { learnSecrets } from "../../../engine/narration/known-secrets.ts";
import { languageOf } from "../../../programs/sandbox/programs.ts";
import { secretValuesIn } from "../../cluster/scenario/scenario-secrets.ts";
import { withOwnObjects } from "../cluster/followed-manifests.ts";
import { FAULTS, smallScenario } from "../cluster/generate.ts";
import { describeUndefined } from "../cluster/installation/index.ts";
import { simplifyKernel } from "../cluster/kernel-variations.ts";
import { asksForSamples, type ClusterSimulation, clusterParts, DEFAULT_SETTLE_MS } from "../cluster/suite.ts";
import type { OperatorTypes } from "../cluster/system.ts";
import { StatedWriteFaultSchema } from "./faults.ts";
import { namesWithout, parseIgnore } from "./ignore.ts";
import { LATER_REPAIR_HINT, LateRepair } from "./late-repair.ts";
import { definitionsCreatedBy, objectsWithoutDefinition, samplesWithoutDefinition } from "./own-definitions.ts";
import { Planner } from "./plan.ts";
import { BUILT_IN, type CheckedRun } from "./properties.ts";
import type { Recorder } from "./recorder.ts";
import { type ClusterParts, type RecordingSuite, recordingSuite } from "./recording.ts";
import { answersIn, type Reference, References } from "./references.ts";
import { type ResourceWorkloads, resourceWorkloads } from "./resources/index.ts";
import { describeSample, madeUpFromMs, samplesAppliedBy } from "./resources/samples.ts";
import type { Subject } from "./resources/subjects.ts";
import { restartAtRest } from "./restart.ts";
import { AddNodeSchema, isRestart, isStep, RestartAtRestSchema, type Scenario, WaitSchema } from "./scenario.ts";
import { objectionToCopies } from "./siblings.ts";

/** The cluster sizes to try. A workload gets more nodes only if its pods need them. */
const NODE_COUNTS = [1, 3, 5];
const NO_RESOURCES = "the operator has nothing to do: add a valid custom resource to `samples` or `resources`";

/** The entry of the option `skip` with which a campaign may pass on a sample of the fault points. */
const ALL_POINTS = "all-fault-points";

/** The options that only the built-in properties use. */
const BUILT_IN_OPTIONS = ["resources", "ignore", "skip"] as const;

const FAULT_POINTS = remark(
  "operator/campaign",
  "faultPoints",
  "faults at the operator's writes, with the built-in properties",
);
const RANDOM_FAULTS = remark(
  "operator/campaign",
  "randomFaults",
  "faults in the whole cluster, with only your own properties",
);

/** Returns the suite for a cluster simulation, with the kind of campaign that `campaign` names. */
export function suiteWithCluster(name: string, simulation: ClusterSimulation): AnySuite {
  const { campaign, program, properties, resources, ignore, skip, request } = simulation;
  const builtInOption = BUILT_IN_OPTIONS.find((option) => simulation[option] !== undefined);
  if (campaign === "randomFaults" && builtInOption !== undefined)
    throw new Error(`${builtInOption}: needs the built-in properties, which campaign: "randomFaults" turns off`);
  if (campaign === "randomFaults" && !properties?.length)
    throw new Error('properties: expected at least one, because campaign: "randomFaults" has no built-in properties');
  if (campaign !== "randomFaults" && request !== undefined)
    throw new Error(
      'request: does not go with the built-in properties, because a lost request changes the outcome. Set campaign: "randomFaults"',
    );
  const parts = clusterParts(name, simulation, (installation) => {
    const { objects, samples, namespace } = installation;
    namesWithout({ ...BUILT_IN, [ALL_POINTS]: null }, skip ?? []);
    parseIgnore(ignore ?? []);
    if (resources !== undefined && objectsWithoutDefinition(installation, resources).length === 0)
      resourceWorkloads(resources, objects, samples, namespace);
  });
  const created = definitionsCreatedBy(parts, resources);
  if (created.length > 0) {
    const { cluster } = simulation;
    const objects = [...(cluster.objects ?? []), ...created] as NonNullable<typeof cluster.objects>;
    return suiteWithCluster(name, { ...simulation, cluster: { ...cluster, objects } });
  }
  if (program === undefined) return parts.suite;
  if (campaign === "randomFaults") return { ...parts.suite, campaign: [RANDOM_FAULTS] };
  return { ...operatorSuite(name, simulation, parts), campaign: [FAULT_POINTS] };
}

function operatorSuite(name: string, simulation: ClusterSimulation, parts: ClusterParts): RecordingSuite {
  const skip = simulation.skip?.filter((name) => name !== ALL_POINTS) ?? [];
  const { properties = [], resources, faults: kinds = FAULTS, settleMs = DEFAULT_SETTLE_MS } = simulation;
  const names = namesWithout(BUILT_IN, kinds.includes("kill") ? skip : [...skip, "restart-changes-nothing"]);
  const restartsAtRest = names.includes("restart-changes-nothing");
  const ignored = parseIgnore(simulation.ignore ?? []);
  const { installation, ids } = parts;
  const references = new References(parts, ignored, settleMs);
  const workloadsOf = (objects?: readonly unknown[]) =>
    resourceWorkloads(resources, objects, installation.samples, installation.namespace, installation.builtInSamples);
  const ownWorkloads = workloadsOf(installation.objects);
  for (const { name: workload, steps } of ownWorkloads?.listed ?? [])
    learnSecrets(`${name}, ${workload}`, secretValuesIn({ steps }));
  const isDefinition = (object: unknown) => (object as KubeObject).kind === "CustomResourceDefinition";
  const lacksResources = !ownWorkloads?.listed.length && installation.objects?.some(isDefinition) === true;
  const failureOf = ({ failure }: Reference) =>
    (names.includes("reconciles") ? failure : null) ?? (lacksResources ? NO_RESOURCES : null);
  const runs = new WeakMap<object, CheckedRun & { readonly repair: LateRepair }>();
  const recording = recordingSuite(parts, ignored, (recorder, scenario, world) => {
    const first = references.first(scenario);
    const obstacle = failureOf(first[0]!) ?? first[0]!.loop ?? first[0]!.idleness;
    const { objects } = parts.followed.resolve(scenario).system;
    const madeUpUs = resources === undefined ? 1000 * madeUpFromMs(scenario, ownWorkloads?.samples ?? []) : Infinity;
    const repair = new LateRepair(world, recorder, scenario, simulation.settleMs !== undefined);
    runs.set(world.processes, { scenario, objects, recorder, references, first, obstacle, madeUpUs, repair });
    return {
      isBusy: () => obstacle === null && !recorder.isLeading,
      continuesAtRest(isWaiting) {
        if (recorder.beforeRestart !== null) return false;
        if (!isWaiting) repair.onConverged();
        else if (repair.isPossible()) return true;
        if (!scenario.workload.some(isRestart)) return false;
        restartAtRest(world, recorder);
        return true;
      },
      remarks: () => repair.remarks,
      obligations: () => countSamples(ownWorkloads?.samples ?? [], scenario, recorder),
    };
  });
  const builtIn = names.map(
    (id): Property<OperatorTypes> => ({
      ...BUILT_IN[id],
      id,
      monitor: (context) => BUILT_IN[id].monitor(runs.get(context.processes)!, context),
    }),
  );
  const operations = Schema.Union([
    ...parts.operations,
    ...StatedWriteFaultSchema.members,
    WaitSchema,
    AddNodeSchema,
    RestartAtRestSchema,
  ]);
  const schema = Schema.Struct({ ...parts.fields, workload: withDefault(Schema.Array(operations), []) });

  const makePlan = (seed: number, profile: Profile, given?: readonly unknown[]) => {
    const workloads = given === undefined ? ownWorkloads : workloadsOf(given);
    const setup = { ...parts.setup, objects: given ?? installation.objects };
    const bases = (setup.options.nodes === undefined ? NODE_COUNTS : [setup.spec.nodes]).map((nodes) => {
      const base = decode(schema, smallScenario(setup, nodes), `a scenario of ${name}`) as Scenario;
      return given === undefined ? parts.followed.refer(base) : withOwnObjects(base);
    });
    const areOwn = resources !== undefined;
    const hasWebhooks =
      installation.webhookHosts.length === 0 &&
      (setup.objects ?? []).some((one) => (one as KubeObject).kind.endsWith("WebhookConfiguration"));
    const awaitsEvents = languageOf(simulation.program!) === "node";
    const obstacleOf = (one: Reference) => objectionToCopies(workloads?.copies ?? [], one) ?? failureOf(one);
    const operator = { ids, hasWebhooks, awaitsEvents, restartsAtRest };
    const planSetup = { ...operator, bases, workloads, areOwn, kinds, references, failureOf: obstacleOf };
    return { planner: new Planner(planSetup, seed, profile), workloads };
  };
  let last: ({ readonly key: string } & ReturnType<typeof makePlan>) | null = null;
  const planOf = (
    seed: number,
    profile: Profile,
    given?: readonly unknown[],
    run = profile.runs,
  ): FaultPlan<Scenario> => {
    const key = JSON.stringify([seed, profile, given]);
    const current = last?.key === key ? last : { key, ...makePlan(seed, profile, given) };
    // Clear the cache first, because a planner that has thrown would skip its remaining workloads if it were reused.
    last = null;
    const plan = current.planner.upTo(run);
    last = current;
    return {
      ...plan,
      remarks: [...plan.remarks, ...(current.workloads?.remarks ?? [])],
      ...(current.workloads === null && { obligations: { ...plan.obligations, ...countOf("workload/given") } }),
    };
  };
  return {
    ...recording,
    schema: schema as unknown as RecordingSuite["schema"],
    properties: parts.adapt([...builtIn, ...properties]),
    obligations: {
      ...recording.obligations,
      ...(simulation.skip?.includes(ALL_POINTS) && countOf("fault-points/all", "", 1)),
      ...unmetCounts("workload/usable", unusedSamplesOf(simulation, parts, ownWorkloads)),
      ...unmetCounts(
        "sample/applied",
        ownWorkloads?.samples.map((sample) => describeSample(sample)),
      ),
      ...unmetCounts(
        "part/included",
        skip.map((id) => `the property ${id}`),
      ),
    },
    extendWait: ({ processes }) =>
      runs.get(processes)!.repair.isPossible()
        ? { kind: "wait", ms: 0 }
        : { kind: "violated", hint: LATER_REPAIR_HINT },
    planFaults: planOf,
    useSharedCache(cache) {
      references.shared = cache;
    },
    arbitrary: (profile, given) => planOf(1, profile, given).random,
    // Do not shrink the cluster: it is already minimal, and any other cluster would need its own reference runs.
    simplify: simplifyKernel,
    *simplifyOperation(operation) {
      if (!isStep(operation) && "write" in operation && operation.write.nth > 1)
        yield { ...operation, write: { ...operation.write, nth: 1 } };
    },
  };
}

/** Describes the samples that the user has asked for, but that no workload can apply. */
function unusedSamplesOf(
  simulation: ClusterSimulation,
  { installation }: ClusterParts,
  workloads: ResourceWorkloads | null,
): readonly string[] {
  if (!asksForSamples(simulation)) return [];
  return [...samplesWithoutDefinition(installation).map(describeUndefined), ...(workloads?.unusedSamples ?? [])];
}

/** Counts the samples that the cluster has accepted in a run. */
function countSamples(samples: readonly Subject[], scenario: Scenario, recorder: Recorder) {
  const answers = answersIn(scenario, recorder);
  const accepted = scenario.workload.filter(isStep).filter((_, i) => answers[i]?.kind === "done");
  const applied = samplesAppliedBy(accepted, samples).map((sample) => describeSample(sample));
  return joinCounts(applied.flatMap((one) => [countOf("workload/usable", one, 1), countOf("sample/applied", one, 1)]));
}
