/** Compares the status of a ResourceQuota with the limits and the usage that it should report. */

import { type Micros, mapEntries } from "../../models/kernel/index.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { KubeObject, ResourceQuota } from "../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterState } from "../cluster/cluster-property.ts";
import { microsOf } from "../cluster/objects.ts";
import { isInScope, milliOf, usageOf } from "../cluster/quota-usage.ts";
import { controllerIn } from "../controllers/manager-steps.ts";
import type { ControllerStatus } from "../controllers/status.ts";

/** Returns the running quota controller of a controller manager that is the leader, or undefined. */
export function quotaControllerOf(state: ClusterState | null): ControllerStatus | undefined {
  const controller = controllerIn(state, "resourcequota");
  return controller?.hasStarted ? controller : undefined;
}

/** Returns all objects in these informers, each with its resource. */
export function cachedObjectsOf(informers: readonly Informer[]): readonly (readonly [ResourceName, KubeObject])[] {
  return informers.flatMap(({ spec, objects }) =>
    mapEntries(objects).map(([, object]) => [spec.resource, object] as const),
  );
}

/** Describes how the limits in a quota's status differ from those in its spec, or returns null if they are equal. */
export function whyOtherLimits({ spec, status }: ResourceQuota): string | null {
  const wanted = spec?.hard ?? {};
  const told = status?.hard ?? {};
  const name = Object.keys({ ...wanted, ...told }).find(
    (one) => !(one in wanted && one in told) || milliOf(wanted[one]) !== milliOf(told[one]),
  );
  return name === undefined ? null : `has the wrong ${describeMismatch(`hard.${name}`, wanted[name], told[name])}`;
}

/**
 * Describes how the usage in a quota's status differs from that of the given objects, or returns null if they agree. A
 * pod that is being deleted stops counting one grace period after its deletion was due (pods.go, QuotaV1Pod).
 *
 * @param wall the controller's wall-clock time when it counted; if omitted, any pod that is being deleted may have
 *   stopped counting
 */
export function whyOtherUsage(
  quota: ResourceQuota,
  objects: readonly (readonly [ResourceName, KubeObject])[],
  wall?: Micros,
): string | null {
  const own = objects.filter(
    ([resource, object]) =>
      resource !== "events" && object.metadata.namespace === quota.metadata.namespace && isInScope(quota, object),
  );
  for (const name of Object.keys(quota.spec?.hard ?? {})) {
    let least = 0;
    let most = 0;
    for (const [resource, object] of own) {
      const usage = usageOf(name, resource, object) ?? 0;
      const isReleased = resource === "pods" && name !== "count/pods" && isOverdue(object, wall ?? Infinity);
      if (!isReleased) least += usage;
      if (!isReleased || wall === undefined) most += usage;
    }
    const told = quota.status?.used?.[name];
    if (milliOf(told) < least || milliOf(told) > most)
      return `has the wrong ${describeMismatch(`used.${name}`, most / 1000, milliOf(told) / 1000)}`;
  }
  return null;
}

/** Whether the grace period of a pod has passed a second time since its deletion. */
export function isOverdue({ metadata }: KubeObject, wall: Micros): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata;
  return deletionTimestamp !== undefined && wall > microsOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000_000;
}
