/**
 * Finds the CustomResourceDefinitions that an operator creates when it starts. Workloads are derived from definitions,
 * so these must be known before the first run is planned.
 */
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { DEFINITIONS, resourceAmong } from "../../../../models/machinery/resources.ts";
import type { ConditionContext } from "../../../api/properties.ts";
import type { Property } from "../../../engine/checkers/property.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import { inheritOrCompute } from "../../../os/inherited.ts";
import { withOwnObjects } from "../cluster/followed-manifests.ts";
import { smallScenario } from "../cluster/generate.ts";
import type { Installation } from "../cluster/installation/index.ts";
import type { ClusterSimulation, OperatorScenario } from "../cluster/suite.ts";
import type { OperatorTypes } from "../cluster/system.ts";
import type { ClusterView } from "../cluster/view.ts";
import { isCustom } from "./objects.ts";
import type { ClusterParts } from "./recording.ts";
import { subjectOf } from "./resources/subjects.ts";

type Resources = ClusterSimulation["resources"];

/** How long the operator may take to create its definitions. It may first wait for a lease. */
const START_LIMIT_MS = 60_000;

/** Returns the samples of custom kinds whose definitions the manifests lack. */
export function samplesWithoutDefinition({ builtInSamples }: Installation): readonly KubeObject[] {
  return builtInSamples.filter((one) => isCustom(resourceAmong(one, [])));
}

/** Returns those samples, and the objects of unknown kinds that the steps of the option `resources` create. */
export function objectsWithoutDefinition(installation: Installation, resources: Resources = {}): readonly KubeObject[] {
  const created = Object.values(resources)
    .flat()
    .flatMap((step) => ("create" in step && typeof step.create !== "string" ? [step.create as KubeObject] : []));
  const unknown = created.filter((one) => subjectOf(one, installation.objects ?? []) === null);
  return [...samplesWithoutDefinition(installation), ...unknown];
}

/** Starts the operator without faults if an object lacks its definition, and returns the definitions that it adds. */
export function definitionsCreatedBy(parts: ClusterParts, resources: Resources): readonly KubeObject[] {
  const { installation, suite, ids } = parts;
  const wanted = objectsWithoutDefinition(installation, resources);
  if (wanted.length === 0 || ids.length === 0) return [];
  const objects = (installation.objects ?? []).filter((one) => !wanted.includes(one));
  return inheritOrCompute(`seatrial:definitions:${suite.name}:${objects.length}`, () => {
    let stored: readonly KubeObject[] = [];
    const defined: Property<OperatorTypes> = {
      id: "defines",
      kind: "eventually",
      source: "the run ends once every object has a definition",
      monitor: (context) => ({
        pending() {
          const cluster = (context as ConditionContext<OperatorTypes>).view!.content as ClusterView;
          stored = cluster.list<KubeObject>(DEFINITIONS);
          return wanted.every((one) => subjectOf(one, stored) !== null) ? null : "a definition is missing";
        },
      }),
    };
    const fields = smallScenario({ ...parts.setup, objects, settleMs: START_LIMIT_MS }, 1);
    const scenario = decode(suite.schema, fields, `a scenario of ${suite.name}`) as OperatorScenario;
    runScenario({ ...suite, properties: parts.adapt([defined]) }, withOwnObjects(scenario));
    return stored
      .filter(({ metadata }) => !objects.some((one) => one.metadata.name === metadata.name))
      .map(withoutServerFields);
  });
}

function withoutServerFields(definition: KubeObject): KubeObject {
  const { metadata, status: _, ...rest } = definition as KubeObject & { readonly status?: unknown };
  const { name, labels, annotations } = metadata;
  return { ...rest, metadata: { name, ...(labels && { labels }), ...(annotations && { annotations }) } };
}
