import type { Container, PodDisruptionBudget } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf, objectNameOf } from "../../cluster/driver/names.ts";
import { desiredPodCount } from "../../cluster/manifests/index.ts";
import type { Finding } from "../result.ts";
import { knownProgramOf } from "./guesses/known-programs.ts";
import { surgesInRollouts } from "./guesses/replication.ts";
import { allowedStartSeconds } from "./guesses/timing.ts";
import { containersOf, covers, fieldOfContainer } from "./selection.ts";
import { SECONDS_MAX } from "./statements.ts";
import type { Program } from "./types.ts";

/**
 * Returns the findings that follow from what was inferred about a workload's program: a slow start, two instances that
 * could use the same data, and a PodDisruptionBudget that does not protect its quorum.
 */
export function findingsAbout(program: Program, budgets: readonly PodDisruptionBudget[]): readonly Finding[] {
  return [...slowStart(program), ...twoInstances(program), ...weakBudget(program, budgets)];
}

const LONG_START_SECONDS = 60;

/** Reports a program whose probes allow for a far longer start than the simulation assumes. */
function slowStart({ object, start, services, servers }: Program): readonly Finding[] {
  if (start?.isStated || services.length === 0) return [];
  const allowed = (one: Container) =>
    one.startupProbe === undefined ? (one.livenessProbe?.initialDelaySeconds ?? 0) : allowedStartSeconds(one);
  const [container] = containersOf(object).toSorted((a, b) => allowed(b) - allowed(a)) as [Container];
  const { startupProbe, readinessProbe } = container;
  const assumed = Math.max(
    1,
    start?.value.seconds ?? 0,
    startupProbe?.initialDelaySeconds ?? 0,
    readinessProbe?.initialDelaySeconds ?? 0,
  );
  if (allowed(container) < Math.max(LONG_START_SECONDS, 2 * assumed)) return [];
  return [
    {
      ...objectNameOf(object),
      id: "slow-start",
      severity: "note",
      // The other reading of the start is about the container that answers, and has an upper bound.
      ...((container.name !== servers[0] || allowed(container) > SECONDS_MAX) && { inFigures: "no" }),
      field: `${fieldOfContainer(object, container)}.${startupProbe === undefined ? "livenessProbe" : "startupProbe"}`,
      text: `may take ${allowed(container)} s to start, as its probes allow, but the figures assume ${assumed} s`,
      fix: `state the real time in seatrial.expect: ${displayNameOf(object)}: { start: ${allowed(container)}s }`,
    },
  ];
}

/** Reports a program that must run as a single instance, if two of its pods can use the same data at the same time. */
function twoInstances({ object, single }: Program): readonly Finding[] {
  const hasSharedData =
    single?.field?.endsWith("volumes") && containersOf(object).some((one) => knownProgramOf(one).keepsData);
  if (single === null || !(single.isStated || hasSharedData)) return [];
  const about = { ...objectNameOf(object), id: "two-instances", severity: "warning" } as const;
  const replicas = desiredPodCount(object);
  if (replicas > 1) {
    const text = `has ${replicas} replicas of a program that must run once (${single.evidence})`;
    return [{ ...about, field: "spec.replicas", text, fix: "set replicas: 1" }];
  }
  if (!surgesInRollouts(object, replicas)) return [];
  const text = `starts a second pod in each rollout, although its program must run once (${single.evidence})`;
  return [{ ...about, field: "spec.strategy", text, fix: "set strategy.type: Recreate" }];
}

/**
 * Reports a PodDisruptionBudget that does not protect a quorum. Draining several nodes at once, or one node after a
 * failure, could then take down the majority.
 */
function weakBudget({ object, quorum }: Program, budgets: readonly PodDisruptionBudget[]): readonly Finding[] {
  if (quorum === null) return [];
  const { members, majority } = quorum.value;
  return budgets.flatMap((budget) => {
    const { expectedPods = 0, desiredHealthy = 0 } = budget.status ?? {};
    const allowed = expectedPods - desiredHealthy;
    if (!covers(budget, object) || allowed <= Math.max(1, members - majority)) return [];
    return {
      ...objectNameOf(budget),
      id: "budget-below-quorum",
      key: object.metadata.name,
      severity: "warning",
      field: `spec.${budget.spec.minAvailable === undefined ? "maxUnavailable" : "minAvailable"}`,
      text: `lets drains evict ${allowed} pods at once, but ${displayNameOf(object)} needs ${majority} of its ${members} members`,
      fix: "set maxUnavailable: 1",
    };
  });
}
