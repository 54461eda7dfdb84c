import { joinNames } from "../../../engine/narration/text.ts";
import { entryPointName } from "../../cluster/driver/ingress.ts";
import { displayName, displayNameOf } from "../../cluster/driver/names.ts";
import { HANDOVER_SECONDS, isOfNodes } from "../expectations.ts";
import type { ServedWorkload } from "../fix/unit.ts";
import type { CheckProblem, IncidentResult, Risk } from "../result.ts";
import { likelyCausesOf } from "../worst.ts";
import { isAboutAsLong, type RiskDraft, WEIGHTS } from "./draft.ts";
import { assumptionOf, doubtAboutLoss } from "./evidence.ts";
import {
  fieldOf,
  isDownForever,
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

/**
 * The parts into which the losses of one workload and cause are split, each of which becomes a risk. The first part that
 * has losses keeps the key of the group, and the others append their name. The order is fixed, so that SARIF
 * fingerprints and JUnit names do not depend on which loss is larger.
 */
const PARTS = ["failing", "accepted", "shutdown", "start"] as const;

/** A risk for each workload and cause of failed requests, over all incidents and services. */
export function downtimeRisks(
  incidents: readonly IncidentResult[],
  workloads: readonly ServedWorkload[],
  problems: readonly CheckProblem[],
): readonly RiskDraft[] {
  const failedIn = ({ incident }: IncidentResult) =>
    problems.flatMap((problem) => (problem.incident === incident ? problem.subject : []));
  const losses = incidents.flatMap((result) => lossesOf(result, workloads, failedIn(result)));
  const groups = Map.groupBy(losses, (loss) => `${displayName(loss.culprit)} ${ruleOf(loss)} ${causeKeyOf(loss)}`);
  const sorted = [...groups.values()].map((group) => group.toSorted(largestFirst));
  const blamed = new Map(problems.map((problem) => [problem, lossBehind(problem, sorted)]));
  const failing = new Set(blamed.values());
  return sorted.flatMap((group) => {
    const failures = group.filter((loss) => failing.has(loss));
    const named = group.filter((loss) =>
      failures.some((one) => one.incident === loss.incident && assumptionOf(one) === assumptionOf(loss)),
    );
    const parts = Map.groupBy(group, (loss) => partOf(loss, named));
    return PARTS.filter((name) => parts.has(name)).map((name, i): RiskDraft => {
      const part = parts.get(name)!;
      const described = withLikelierFirst(name === "failing" ? named : part);
      return {
        ...draftOf(part, i === 0 ? "" : name, described, incidents, workloads),
        explains: (problem) => Number(part.some((loss) => loss === blamed.get(problem))),
      };
    });
  });
}

/**
 * Puts the loss of one node before that of a zone, which is rarer, if both do about the same harm for the same reason. A
 * risk takes its figure, its cause and the test of its advice from the first loss.
 */
function withLikelierFirst(losses: readonly Loss[]): readonly Loss[] {
  const worst = losses[0]!;
  if (worst.incident !== "zone-lost") return losses;
  const likelier = losses.find(
    (loss) =>
      loss.incident === "node-lost" &&
      entryPointName(loss.service) === entryPointName(worst.service) &&
      loss.figures?.decidedBy === worst.figures?.decidedBy &&
      shareOf(loss) >= shareOf(worst) &&
      isAboutAsLong(secondsOf(loss), secondsOf(worst)),
  );
  return likelier === undefined ? losses : [likelier, ...losses.filter((loss) => loss !== likelier)];
}

/** Returns the largest loss of a problem's service in its incident. */
function lossBehind({ subject, incident }: CheckProblem, groups: readonly (readonly Loss[])[]): Loss | undefined {
  return groups
    .flatMap((group) => group.find((one) => one.incident === incident && entryPointName(one.service) === subject) ?? [])
    .sort((a, b) => sizeOf(b) - sizeOf(a))[0];
}

/**
 * Returns the part of its group to which a loss belongs. An accepted loss joins the failure only if it adds nothing: the
 * failure names a loss of the same service and cause that is at least as large. Otherwise, a loss that depends on an
 * assumed timing goes to the part for that timing, so that it is not ranked as measured harm.
 *
 * @param named the losses that the group's failure names, if it has one
 */
function partOf(loss: Loss, named: readonly Loss[]): (typeof PARTS)[number] {
  const assumption = assumptionOf(loss);
  const covers = (other: Loss) =>
    entryPointName(other.service) === entryPointName(loss.service) &&
    fieldOf(other) === fieldOf(loss) &&
    assumptionOf(other) === assumption &&
    largestFirst(other, loss) <= 0;
  return named.some(covers) ? "failing" : (assumption?.key ?? "accepted");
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
 * @param named the losses that the text describes. For a failure, only those in the incidents that fail the check
 */
function draftOf(
  losses: readonly Loss[],
  part: string,
  named: readonly Loss[],
  results: readonly IncidentResult[],
  workloads: readonly ServedWorkload[],
): Omit<RiskDraft, "explains"> {
  const worst = named[0]!;
  const id = ruleOf(worst);
  const seconds = secondsOf(worst);
  const services = servicesOf([worst, ...losses]);
  const incidents = incidentsOf([worst, ...losses]);
  const key = `${causeKeyOf(worst)} ${part}`.trim();
  const isExpected =
    ["unnoticed-node", "restarted-node", "single-pod-service"].includes(id) || losses.every(isTolerable);
  const { remedies, ...explanation } = remediesFor(named);
  const clients = servicesOf(losses.filter((loss) => !serviceOf(loss)));
  const experiment = results.find(({ incident, target }) => incident === worst.incident && target === worst.target)!;
  const unmeasured = unmeasuredClientsOf(worst, services, experiment, workloads);
  const risk: Risk = {
    ...worst.culprit,
    id,
    ...(key === "" ? {} : { key }),
    severity: isExpected ? "note" : "warning",
    text: [effectOf(named, experiment), ...unmeasured.clauses, ...(leavesData(named) ? [DATA_STAYS] : [])].join("; "),
    incidents,
    services,
    seconds: Number.isFinite(seconds) ? seconds : null,
    ...explanation,
  };
  return {
    risk,
    remedies,
    // One measured loss confirms a failure.
    doubt: named.every(assumptionOf) ? doubtAboutLoss(worst) : undefined,
    dependants: clients.length + unmeasured.count,
    weight: losses.every(isOfMetrics) ? Math.min(sizeOf(worst), WEIGHTS.metrics) : sizeOf(worst),
  };
}

/**
 * Describes and counts the clients that a loss may take with it, although no figure shows that.
 *
 * @param measured the display names of the services whose figures show the loss
 */
function unmeasuredClientsOf(
  loss: Loss,
  measured: readonly string[],
  { services }: IncidentResult,
  workloads: readonly ServedWorkload[],
): { readonly clauses: readonly string[]; readonly count: number } {
  const likely = services
    .filter((one) => likelyCausesOf(one).includes(displayName(loss.culprit)))
    .map(entryPointName)
    .filter((name) => !measured.includes(name));
  const isOutage =
    shareOf(loss) === 1 && secondsOf(loss) > HANDOVER_SECONDS && ruleOf(loss) === "downtime" && !isTolerable(loss);
  const includesIt = (keys: readonly string[] = []) => keys.some((key) => loss.workload?.subjects.includes(key));
  const clients = workloads.filter((one) => includesIt(one.possibleDependencies));
  const untold = clients.filter(
    (one) => isOutage && !one.services.some((service) => [...measured, ...likely].includes(displayNameOf(service))),
  );
  const namesOf = (isStrong: boolean) =>
    untold.filter((one) => includesIt(one.dependencies) === isStrong).map(({ object }) => object.metadata.name);
  const probable = [...likely, ...namesOf(true)];
  const possible = namesOf(false);
  if (isOutage && loss.workload?.isStore && clients.length === 0 && workloads.length > 1)
    return { clauses: ["its clients are unknown, and may go down too"], count: 0.5 };
  return {
    clauses: [
      ...(probable.length === 0 ? [] : [`it is probably needed by ${joinNames(probable, 2)}`]),
      ...(possible.length === 0 ? [] : [`${joinNames(possible, 3)} may need it`]),
    ],
    count: probable.length + possible.length / 2,
  };
}

const DATA_STAYS = "its data cannot follow it to another node";

/** Whether the real harm may exceed the figures, because the simulation lets a pod work without its node-local data. */
function leavesData(losses: readonly Loss[]): boolean {
  return losses.some(
    (loss) =>
      loss.workload?.localData !== undefined &&
      loss.culprit.kind !== "DaemonSet" &&
      isOfNodes(loss.incident) &&
      ruleOf(loss) === "downtime",
  );
}

function servicesOf(losses: readonly Loss[]): readonly string[] {
  return [...new Set(losses.flatMap(({ service, isOfPods }) => (isOfPods ? [] : entryPointName(service))))];
}

function incidentsOf(losses: readonly Loss[]): readonly string[] {
  return [...new Set(losses.map(({ incident }) => incident))];
}

/**
 * Describes the effect of a risk, such as `takes Service shop/web down for 351 s in node-lost; also in node-drained`.
 */
function effectOf(losses: readonly Loss[], experiment: IncidentResult): string {
  const worst = losses[0]!;
  // The figure must hold for each service that is counted with it.
  const alike = experiment.services.filter((service) => isAsBad({ ...worst, service }, worst)).map(entryPointName);
  const services = servicesOf(losses).filter((name, i) => i === 0 || alike.includes(name));
  const seconds = secondsOf(worst);
  const time = `${Number.isFinite(seconds) ? "for " : ""}${worst.isCutShort && seconds >= 1 ? "at least " : ""}${durationInWords(seconds)}`;
  const who = services.length === 1 ? services[0]! : `${services[0]} (and ${services.length - 1} more)`;
  // Limits apply to the average share, which a violation names beside this figure.
  const isPeak = worst.isOfBalancer || (Number.isFinite(seconds) && shareOf(worst) > worst.service.failedShare);
  const what = worst.isOfPods
    ? "has no ready pod"
    : losses.every(isOfMetrics) && shareOf(worst) === 1
      ? `is down, and with it the metrics of ${who},`
      : shareOf(worst) === 1
        ? `takes ${who} down`
        : `fails ${isPeak ? "up to " : ""}${Math.max(1, Math.round(100 * shareOf(worst)))} % of the requests to ${who}`;
  return `${what} ${time} in ${incidentsInWords(losses)}`;
}

/** Whether a loss lasts about as long as `worst`, or longer, and is an outage if that is one. */
function isAsBad(loss: Loss, worst: Loss): boolean {
  if (shareOf(worst) < 1) return shareOf(loss) > 0 && isAboutAsLong(secondsOf(loss), secondsOf(worst));
  const { outageSeconds } = loss.service;
  return isDownForever(loss) || (outageSeconds > 0 && isAboutAsLong(outageSeconds, secondsOf(worst)));
}

/** Names the incident of the worst loss and all others in which it is endless too, and counts the remaining ones. */
function incidentsInWords(losses: readonly Loss[]): string {
  const worst = losses[0]!;
  const others = [...Map.groupBy(losses, ({ incident }) => incident).values()].slice(1).map((group) => group[0]!);
  const endless = others.filter((loss) => isDownForever(worst) && isDownForever(loss));
  const rest = others.filter((loss) => !endless.includes(loss));
  const names = incidentsOf([worst, ...endless]);
  const first = joinNames(names, names.length) + (worst.isCutShort ? ", which was cut short" : "");
  if (rest.length === 0) return first;
  const where = rest.length === 1 ? rest[0]!.incident : `${rest.length} more incidents`;
  const longest = Math.max(...rest.map(secondsOf));
  if (!isDownForever(worst)) return `${first}; also in ${where}`;
  const isBounded = Number.isFinite(longest) && !leavesData(losses) && !rest.some(({ isCutShort }) => isCutShort);
  const time = `for ${rest.length === 1 ? "" : "up to "}${durationInWords(longest)}`;
  return `${first}; ${isBounded ? time : "at least briefly"} in ${where}`;
}
