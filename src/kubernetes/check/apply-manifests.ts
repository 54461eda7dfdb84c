import type { KubeObject, Node } from "../../../models/machinery/kinds/index.ts";
import { hasBackends } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf, objectNameOf } from "../cluster/driver/names.ts";
import { ORDINARY_PROGRAMS } from "../cluster/driver/sizing.ts";
import { isInstalled } from "../cluster/manifests/hooks.ts";
import { ignoredFieldsIn, type ManifestDiagnostic, podSpecOf } from "../cluster/manifests/index.ts";
import { POD_SPEC_PATHS } from "../cluster/manifests/pod-specs.ts";
import { withoutSecrets } from "../cluster/scenario/secrets.ts";
import type { Application } from "./application/index.ts";
import { ignoredField } from "./findings/context.ts";
import { hasPods } from "./findings/operators.ts";
import { assumedNodes } from "./input/assumed-nodes.ts";
import { adaptedObjects, assumedObjects } from "./input/assumed-objects.ts";
import { hashOfTemplate } from "./input/dumps.ts";
import { type CheckManifests, type LeftOut, objectsIn } from "./input/types.ts";
import type { LoadedObject } from "./result.ts";
import { reachSteadyState, type SteadyState } from "./steady-state.ts";

/**
 * Applies manifests to a cluster that provides everything they assume to exist, and reports the resulting state of each
 * object.
 *
 * @param nodes the cluster's nodes. If empty, the cluster gets the nodes that the manifests need
 */
export function installManifests(
  manifests: CheckManifests,
  nodes: readonly Node[],
  programs = ORDINARY_PROGRAMS,
  application?: Application,
): SteadyState {
  const { flaws: errors, leftOut = [], isDump = false, isFromHelm = false, notes = [], misplaced = [] } = manifests;
  const given = objectsIn(manifests);
  const ignored = given.flatMap(whyIgnored);
  const idle = new Set(ignored.map(({ object }) => object));
  const simulated = given.filter((object) => !idle.has(object));
  const refused = refusedIn(errors);
  const adapted = adaptedObjects(simulated.map(withoutSecrets), !isDump && !isFromHelm);
  const byName = new Map(simulated.map((object) => [displayNameOf(object), object]));
  const placements = (manifests.placements ?? []).filter(({ workload, templateHash }) => {
    const object = byName.get(displayName(workload));
    return object !== undefined && hashOfTemplate(object) === templateHash;
  });
  const cluster = nodes.length > 0 ? { nodes, notes: [] } : assumedNodes(adapted.objects, placements);
  const unseen = [
    ...[...ignored, ...leftOut].flatMap(({ object, hasPods }) => (hasPods ? object : [])),
    ...refused
      .filter(({ kind }) => kind in POD_SPEC_PATHS)
      .map(({ kind, namespace, name }) => ({ apiVersion: "", kind, metadata: { namespace, name } })),
  ];
  const steady = reachSteadyState(adapted.objects, cluster.nodes, refused, programs, {
    assumed: assumedObjects(adapted.objects, refused),
    placements,
    context: {
      objects: given,
      misplaced,
      workloads: simulated.filter((object) => podSpecOf(object) !== null),
      unseen,
      laterHooks: leftOut.map(({ object }) => object).filter((object) => !isInstalled(object)),
      application,
      hasGivenNodes: nodes.length > 0,
      isDump,
    },
  });
  const others = [...ignored, ...leftOut].map(
    ({ object, reason, hasPods }): LoadedObject => ({
      ...objectNameOf(object),
      state: "not simulated",
      reason,
      ...(hasPods ? { hasPods } : {}),
    }),
  );
  const fields = simulated.flatMap((one) => ignoredHere(one).map(({ field, why }) => ignoredField(one, field, why)));
  return {
    ...steady,
    loaded: [...steady.loaded, ...others, ...refused],
    findings: [...fields, ...notes, ...adapted.notes, ...cluster.notes, ...steady.findings],
  };
}

/**
 * Returns the fields of an object that `check` does not simulate. Ingresses and routes have none, because `check`,
 * unlike other commands, has an ingress controller and a gateway.
 */
function ignoredHere(object: KubeObject) {
  return hasBackends(object) ? [] : ignoredFieldsIn(object);
}

/**
 * Checks whether the simulation ignores an object entirely, because no model acts on it. If so, returns one entry with
 * the object and the reason, and otherwise an empty list.
 */
function whyIgnored(object: KubeObject): readonly LeftOut[] {
  const reason = ignoredHere(object).find(({ field }) => field === "")?.why;
  return reason === undefined ? [] : [{ object, reason, hasPods: hasPods(object) }];
}

/**
 * Returns one entry for each rejected object, whose reason joins all of its validation errors. Only the first error in
 * the reason names the object.
 */
function refusedIn(errors: readonly ManifestDiagnostic[]): readonly LoadedObject[] {
  const refused = new Map<string, LoadedObject>();
  for (const { object, field, message } of errors) {
    if (object === undefined) continue;
    const known = refused.get(displayName(object));
    const reason =
      known === undefined ? message : `${known.reason}; ${message.replace(/^\S+ "[^"]*" is invalid: /, "")}`;
    refused.set(displayName(object), { ...object, state: "refused", field, ...known, reason });
  }
  return [...refused.values()];
}
