import { groupBy } from "../../../engine/simulator/collections.ts";
import { entryPointName } from "../../cluster/driver/ingress.ts";
import { displayName } from "../../cluster/driver/names.ts";
import type { ServedWorkload } from "../fix/unit.ts";
import type { CheckProblem, IncidentResult, Risk } from "../result.ts";
import { type RiskDraft, WEIGHTS } from "./draft.ts";
import { assumptionOf, doubtAboutLoss } from "./evidence.ts";
import {
  fieldOf,
  isOfMetrics,
  isTolerable,
  type Loss,
  largestFirst,
  lossesOf,
  ruleOf,
  secondsOf,
  serviceOf,
  shareOf,
  sizeOf,
} from "./losses.ts";

import { remediesFor } from "./remedies.ts";
import { durationInWords } from "./wording.ts";

/** A risk for each workload and cause of failed requests, over all incidents and services. */
export function downtimeRisks(
  incidents: readonly IncidentResult[],
  workloads: readonly ServedWorkload[],
  problems: readonly CheckProblem[],
): readonly RiskDraft[] {
  const losses = incidents.flatMap((result) => lossesOf(result, workloads));
  const groups = groupBy(losses, (loss) => `${displayName(loss.culprit)} ${ruleOf(loss)} ${causeKeyOf(loss)}`);
  const sorted = [...groups.values()].map((group) => group.toSorted(largestFirst));
  const blamed = new Map(problems.map((problem) => [problem, lossBehind(problem, sorted)]));
  const failing = new Set(blamed.values());
  return sorted.flatMap((group) => {
    const failures = group.filter((loss) => failing.has(loss));
    const parts = groupBy(group, (loss) => partOf(loss, failures));
    return [...parts].map(([name, part], i) => ({
      // The largest part keeps the key of the whole, and with it the fingerprint in SARIF.
      ...draftOf(
        part,
        i === 0 ? "" : name,
        part.filter((loss) => failing.has(loss)),
      ),
      explains: (problem) => Number(part.some((loss) => loss === blamed.get(problem))),
    }));
  });
}

/** Returns the largest loss of a problem's service in its incident. */
function lossBehind({ subject, incident }: CheckProblem, groups: readonly (readonly Loss[])[]): Loss | undefined {
  return groups
    .flatMap((group) => group.find((one) => one.incident === incident && entryPointName(one.service) === subject) ?? [])
    .sort((a, b) => sizeOf(b) - sizeOf(a))[0];
}

/**
 * Names the part of its group to which a loss belongs. Each part becomes a risk. Losses that rest on an assumption are
 * apart from the others. A loss in an incident that keeps its limits stays with a failure only if it adds nothing: it
 * has the same cause, and is smaller.
 */
function partOf(loss: Loss, failures: readonly Loss[]): string {
  const covers = (failure: Loss) =>
    failure.incident === loss.incident || (fieldOf(failure) === fieldOf(loss) && largestFirst(failure, loss) <= 0);
  const assumption = assumptionOf(loss);
  const isFailing = failures.some((failure) => assumptionOf(failure) === assumption && covers(failure));
  return `${assumption?.key ?? "measured"}${isFailing ? " failing" : ""}`;
}

/**
 * Returns the key by which a workload's losses are grouped. All downtime of a single-pod workload is one
 * group. With more pods, each responsible field gets its own.
 */
function causeKeyOf(loss: Loss): string {
  return ruleOf(loss) === "downtime" && loss.figures?.wanted !== 1 ? (fieldOf(loss) ?? "") : "";
}

/**
 * Builds one risk from a group of losses.
 *
 * @param losses the losses of one workload and cause, the largest first
 * @param part the suffix of the risk's key, if other risks have the same workload and cause
 * @param failures the losses that fail the check. If there are any, the text names only their incidents
 */
function draftOf(losses: readonly Loss[], part: string, failures: readonly Loss[]): Omit<RiskDraft, "explains"> {
  const named = losses.filter(
    (loss) => failures.length === 0 || failures.some((one) => one.incident === loss.incident),
  );
  const worst = named[0]!;
  const id = ruleOf(worst);
  const seconds = secondsOf(worst);
  const services = servicesOf(losses);
  const incidents = incidentsOf(losses);
  const key = `${causeKeyOf(worst)} ${part}`.trim();
  const isExpected =
    ["unnoticed-node", "restarted-node", "single-pod-service"].includes(id) || losses.every(isTolerable);
  const { remedies, ...explanation } = remediesFor(named);
  const risk: Risk = {
    ...worst.culprit,
    id,
    ...(key === "" ? {} : { key }),
    severity: isExpected ? "note" : "warning",
    text: effectOf(named),
    incidents,
    services,
    seconds: Number.isFinite(seconds) ? seconds : null,
    ...explanation,
  };
  return {
    risk,
    remedies,
    doubt: doubtAboutLoss(worst),
    dependants: new Set(losses.filter((loss) => !serviceOf(loss)).map(({ service }) => entryPointName(service))).size,
    weight: losses.every(isOfMetrics) ? Math.min(sizeOf(worst), WEIGHTS.metrics) : sizeOf(worst),
  };
}

function servicesOf(losses: readonly Loss[]): readonly string[] {
  return [...new Set(losses.map(({ service }) => entryPointName(service)))];
}

function incidentsOf(losses: readonly Loss[]): readonly string[] {
  return [...new Set(losses.map(({ incident }) => incident))];
}

/**
 * Describes the effect of a risk, such as `takes Service shop/web down for 351 s in node-lost; also in node-drained`.
 */
function effectOf(losses: readonly Loss[]): string {
  const [services, incidents] = [servicesOf(losses), incidentsOf(losses)];
  const worst = losses[0]!;
  const seconds = secondsOf(worst);
  const time = `${Number.isFinite(seconds) ? "for " : ""}${durationInWords(seconds)}`;
  const who = services.length === 1 ? services[0]! : `${services[0]} (and ${services.length - 1} more)`;
  // Limits apply to the average share, which a violation names beside this figure.
  const isPeak = worst.isOfBalancer || (Number.isFinite(seconds) && shareOf(worst) > worst.service.failedShare);
  const what =
    losses.every(isOfMetrics) && shareOf(worst) === 1
      ? `is down, and with it the metrics of ${who},`
      : shareOf(worst) === 1
        ? `takes ${who} down`
        : `fails ${isPeak ? "up to " : ""}${Math.max(1, Math.round(100 * shareOf(worst)))} % of the requests to ${who}`;
  const others =
    incidents.length === 1
      ? ""
      : `; also in ${incidents.length === 2 ? incidents[1] : `${incidents.length - 1} more incidents`}`;
  return `${what} ${time} in ${worst.incident}${others}`;
}
