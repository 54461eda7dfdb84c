/**
 * Lets scenarios refer to the manifests of their simulation instead of having a copy. A failure file then tests the
 * roles and definitions as they are now.
 */
import { deepEqual } from "../../../../models/kernel/equality.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../models/machinery/meta.ts";
import { type Remark, remark } from "../../../engine/checkers/remarks.ts";
import type { ClusterSpec, ManifestSpec } from "../../cluster/scenario/schema.ts";
import { inInstallOrder } from "../../cluster/scenario/user-manifests.ts";

interface WithCluster {
  readonly system: ClusterSpec;
  readonly usesManifests?: boolean;
  readonly createdLater?: readonly string[];
}

export class FollowedManifests {
  readonly #objects: readonly ManifestSpec[];
  /** The resolved clusters, by the scenario's own cluster and its `createdLater`. */
  readonly #systems = new WeakMap<ClusterSpec, Map<string, ClusterSpec>>();

  /** @param objects the objects that the simulation's manifests have now */
  constructor(objects: readonly object[]) {
    this.#objects = inInstallOrder(objects as readonly ManifestSpec[]);
  }

  /** Returns a scenario that has all its initial objects. */
  resolve<S extends WithCluster>(scenario: S): S {
    const { system, usesManifests = true, createdLater = [] } = scenario;
    if (!usesManifests) return scenario;
    const resolved = this.#systems.getOrInsert(system, new Map()).getOrInsertComputed(createdLater.join(), () => {
      const replaced = new Set([...createdLater, ...system.objects.map(manifestIdOf)]);
      const initial = this.#objects.filter((object) => !replaced.has(manifestIdOf(object)));
      return { ...system, objects: inInstallOrder([...initial, ...system.objects]) };
    });
    return withOwnObjects({ ...scenario, system: resolved });
  }

  /** The inverse of {@link resolve}, for a scenario that was generated with all objects of the manifests. */
  refer<S extends WithCluster>(scenario: S): S {
    const own = new Set(this.#objects.map(manifestIdOf));
    const objects = scenario.system.objects.filter((object) => !own.has(manifestIdOf(object)));
    return { ...scenario, system: { ...scenario.system, objects }, usesManifests: true };
  }

  /** Returns a remark if a scenario has an object of the manifests in another form. */
  remarksOn({ system }: WithCluster): readonly Remark[] {
    const copies = lastByIdentity(system.objects);
    const current = [...lastByIdentity(this.#objects).values()];
    const changed = current.find((object) => !deepEqual(object, copies.get(manifestIdOf(object)) ?? object));
    if (changed === undefined) return [];
    return [remark("scenario/own-manifests", manifestIdOf(changed))];
  }
}

/** Marks a scenario whose cluster has all its initial objects. */
export function withOwnObjects<S extends WithCluster>(scenario: S): S {
  return { ...scenario, usesManifests: false };
}

/** Of duplicate objects, the last one counts, because the cluster applies them in order. */
function lastByIdentity(objects: readonly ManifestSpec[]): ReadonlyMap<string, ManifestSpec> {
  return new Map(objects.map((object) => [manifestIdOf(object), object]));
}

/** Identifies an object of the manifests: `v1/Pod default/a`. */
export function manifestIdOf(manifest: object): string {
  const object = manifest as KubeObject;
  return `${object.apiVersion}/${object.kind} ${keyOf(object)}`;
}
