/**
 * Fits generated CronJobs into the fault phase. A CronJob that fires each minute would start its first Job after the
 * faults have ended, and then keep the run from converging. So generated CronJobs fire within seconds, and are
 * suspended when the faults end.
 */
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { kubectl, objectRef } from "../../episode.ts";
import { overlay } from "../../overlay.ts";
import { EACH_MINUTE } from "../../workloads.ts";

const INTERVAL = "@every 7s";

/**
 * Makes a scenario's CronJobs fire within seconds, and suspends them when the fault phase ends. A CronJob that got a
 * calendar schedule from a feature keeps it, and keeps firing while the run settles.
 */
export function withCronJobsInFaultPhase(scenario: ClusterScenario): ClusterScenario {
  const objects = scenario.system.objects.map(withInterval);
  const workload = scenario.workload.map((one) =>
    "objects" in one ? { ...one, objects: one.objects.map(withInterval) } : one,
  );
  const firing = [...objects, ...workload.flatMap(objectsOf)].filter(hasInterval);
  const suspensions = [...new Map(firing.map((cron) => [keyOf(cron), refOf(cron)]))].flatMap(([key, ref]) => {
    // A session may lag behind, so each one that writes the CronJob suspends it afterwards.
    const sessions = workload.filter((one) => writes(one, key)).map(({ session }) => session);
    return [...new Set([idleSession(scenario), ...sessions])].map((session) =>
      kubectl.patch(scenario.phases.chaosMs, session, ref, { spec: { suspend: true } }),
    );
  });
  return { ...scenario, system: { ...scenario.system, objects }, workload: [...workload, ...suspensions] };
}

function scheduleOf({ kind, spec }: ManifestSpec): string {
  return kind === "CronJob" ? ((spec as { readonly schedule?: string } | undefined)?.schedule ?? "") : "";
}

function withInterval(object: ManifestSpec): ManifestSpec {
  return scheduleOf(object) === EACH_MINUTE ? overlay(object, { spec: { schedule: INTERVAL } }) : object;
}

function hasInterval(object: ManifestSpec): boolean {
  return scheduleOf(object).startsWith("@every");
}

function objectsOf(operation: ClusterOperation): readonly ManifestSpec[] {
  return "objects" in operation ? operation.objects : [];
}

function refOf({ metadata }: ManifestSpec) {
  const { namespace = "default", name } = metadata as { readonly namespace?: string; readonly name: string };
  return objectRef("cronjobs", namespace, name);
}

function keyOf(cron: ManifestSpec): string {
  const { namespace, name } = refOf(cron);
  return `${namespace}/${name}`;
}

function writes(operation: ClusterOperation, key: string): boolean {
  if (operation.kind === "patch")
    return operation.resource === "cronjobs" && `${operation.namespace}/${operation.name}` === key;
  return objectsOf(operation).some((object) => object["kind"] === "CronJob" && keyOf(object) === key);
}

/**
 * Returns the number of a kubectl session that no drain or waiting deletion can block, so that its commands run on
 * time. Returns 0 if there is no such session.
 */
function idleSession({ system, workload }: ClusterScenario): number {
  const waiting = workload.filter((one) => one.kind === "drain" || (one.kind === "delete" && one.wait));
  const sessions = Array.from({ length: system.config.kubectl.sessions }, (_, session) => session);
  return sessions.find((session) => !waiting.some((one) => one.session === session)) ?? 0;
}
