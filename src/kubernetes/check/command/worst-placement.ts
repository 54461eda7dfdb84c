/** Repeats the incidents that have limits with the pods of each workload on one node, and in one zone. */
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { podsOf } from "../../cluster/driver/workloads.ts";
import { scopeOf } from "../application/scope.ts";
import { claimTemplatesOf } from "../application/selection.ts";
import { isHarmless } from "../application/statements.ts";
import { dismissing } from "../claims.ts";
import { includesIncident, isOfNodes } from "../expectations.ts";
import { type ModelledState, subjectsToMeasure } from "../experiment.ts";
import { type Incident, type IncidentTarget, targetsOf } from "../incidents.ts";
import { type AssessedCheck, runWorstCase } from "../index.ts";
import type { MeasuredWorkload } from "../meter.ts";
import { DOMAINS, type Domain, domainAround, isForcedApart, packed, spreadAdvice } from "../placement.ts";
import { type ExceededLimit, limitsExceededIn } from "../problems.ts";
import { isKnownTo } from "../report/findings.ts";
import type { Condition } from "../report/gate.ts";
import type { Trial } from "../trial.ts";

/** A check whose figures keep their limits. `incidents` has only those in which some subject has a limit. */
export interface LimitedCheck extends AssessedCheck {
  /** The measured Services, Ingresses, routes and workloads that have a limit. */
  readonly subjects: readonly KubeObject[];
  readonly workers: number | undefined;
}

/** What keeps the worst placement of a workload from passing: a limit, or the lack of a complete run. */
type Objection = ExceededLimit | "unmeasured";

/**
 * Returns a condition for each workload with which a limit holds only because of where the scheduler put its pods.
 *
 * @param doubted the steady states with the other readings of the guesses that the report does not ask for
 */
export function placementConditions(check: LimitedCheck, doubted: readonly ModelledState[]): readonly Condition[] {
  return DOMAINS.flatMap((domain) => {
    const incidents = check.incidents.filter(
      ({ name }) => isOfNodes(name) && includesIncident(["zone-lost"], name) === (domain.name === "zone"),
    );
    if (incidents.length === 0) return [];
    let left = movableIn(check, domain);
    // A figure that rests on no other doubt comes first, because the reader knows it from the report.
    return [check.calm, ...doubted].flatMap((steady) => {
      const setting = { check, steady, domain, incidents };
      const objections = objectionsTo(left, setting);
      left = left.filter((one) => !objections.has(one));
      return [...objections].map(([workload, objection]) => conditionOf(workload, objection, setting));
    });
  });
}

function conditionOf({ name }: MeasuredWorkload, objection: Objection, { check, steady, domain }: Setting): Condition {
  const { programs } = scopeOf(check.subjects, check.calm.application, "measured");
  const subject = displayName(name);
  const premise = `the pods of ${subject} share a ${domain.name}${steady === check.calm ? "" : ", and the guesses about the programs are wrong"}`;
  const problem =
    objection === "unmeasured"
      ? `No rule keeps the pods of ${subject} from sharing a ${domain.name}, and that case could not be measured.`
      : exceededInWords(premise, objection);
  const otherwise = steady === check.calm ? "" : ", or state how long the programs take to start and what they need";
  return {
    id: "limit/certain",
    isMet: false,
    reason: `${problem} To prevent that, ${spreadAdvice(domain)}${otherwise}.`,
    ...dismissing({ ...name, id: domain.rule }, programs.has(subject)),
  };
}

/** Returns the workloads behind the limits whose pods may share a domain, unless the user has accepted that. */
function movableIn(check: LimitedCheck, domain: Domain): readonly MeasuredWorkload[] {
  const { calm, manifests, subjects, findings, baseline } = check;
  const { programs } = scopeOf(subjects, calm.application, "named");
  const placed = calm.placed.map(displayName);
  // A workload that may share a node gets no finding about zones.
  const rules = ["may-share-a-node", domain.rule];
  const isInBaseline = (name: string) =>
    baseline !== null &&
    findings.some((one) => rules.includes(one.id) && displayName(one) === name && isKnownTo(baseline, one));
  return subjectsToMeasure(calm, check.manifests).workloads.filter(({ object, name: objectName, wanted }) => {
    const name = displayName(objectName);
    const isMovable = wanted > 1 && object.kind !== "DaemonSet" && !placed.includes(name);
    const isAccepted = isHarmless(manifests.statements ?? [], name, domain.rule) || isInBaseline(name);
    return programs.has(name) && isMovable && !isForcedApart(object, domain.label) && !isAccepted;
  });
}

interface Setting {
  readonly check: LimitedCheck;
  readonly steady: ModelledState;
  readonly domain: Domain;
  readonly incidents: readonly Incident[];
}

/** Moves the workloads into one domain, together if they fit and otherwise one by one, and runs the incidents there. */
function objectionsTo(
  workloads: readonly MeasuredWorkload[],
  setting: Setting,
): ReadonlyMap<MeasuredWorkload, Objection> {
  if (workloads.length === 0) return new Map();
  const { check, steady, domain } = setting;
  const home = domainAround(steady.trial, workloads[0]!, domain);
  const trial = packed(steady.trial, workloads, home.nodes, steady.application);
  const atHome = ({ name }: MeasuredWorkload) =>
    podsOf(trial, name).filter(({ spec }) => home.nodes.includes(spec.nodeName!));
  const gathered = workloads.filter((one) => atHome(one).length > mostInOneDomain(steady.trial, one, domain));
  const found = gathered.length === 0 ? new Map() : firstObjections(gathered, trial, home, setting);
  // The others are tried again without the objected ones, as they will be once the user has answered.
  const others = workloads.filter((one) => !found.has(one));
  if (found.size > 0) return new Map([...found, ...objectionsTo(others, setting)]);
  const scattered = workloads.filter((one) => atHome(one).length < one.wanted);
  if (workloads.length > 1) return new Map(scattered.flatMap((one) => [...objectionsTo([one], setting)]));
  const unexplained = scattered.filter(({ object }) => !isKeptFromSharing(object, domain, check));
  return new Map(unexplained.map((one) => [one, "unmeasured"]));
}

function mostInOneDomain(trial: Trial, { name }: MeasuredWorkload, domain: Domain): number {
  const domains = new Map(trial.nodes.map((node) => [node.metadata.name, domain.of(node)]));
  const groups = Map.groupBy(podsOf(trial, name), ({ spec }) => domains.get(spec.nodeName!));
  return Math.max(0, ...[...groups.values()].map((pods) => pods.length));
}

/**
 * Whether pods that could not be moved together cannot meet in the user's cluster either. That does not follow if the
 * obstacle may be the assumed nodes, or the zones in which the simulation happened to create their volumes.
 */
function isKeptFromSharing(object: KubeObject, domain: Domain, { nodes }: LimitedCheck): boolean {
  const hasVolumes = claimTemplatesOf(object).length > 0;
  const enclosing = DOMAINS.slice(DOMAINS.indexOf(domain));
  return enclosing.some(({ label }) => isForcedApart(object, label)) || (nodes.length > 0 && !hasVolumes);
}

/** Runs the incidents that hit `home` until one exceeds a limit, and returns the gathered workloads at fault. */
function firstObjections(
  gathered: readonly MeasuredWorkload[],
  trial: Trial,
  home: IncidentTarget,
  { check, steady, incidents }: Setting,
): ReadonlyMap<MeasuredWorkload, Objection> {
  const watched = subjectsToMeasure(steady, check.manifests);
  const hitsHome = (target: IncidentTarget) =>
    target.nodes.some((node) => home.nodes.includes(node)) ||
    (target.parts ?? [target]).some(({ equal }) => equal.includes(home.name));
  for (const incident of incidents)
    for (const target of targetsOf(incident, trial, watched.workloads).filter(hitsHome)) {
      check.tell(`${incident.name}, in the worst placement`, target.name);
      const run = runWorstCase(trial, incident, target, watched);
      const limits = limitsExceededIn(run, check.expectations, check.baseline).toSorted(
        (a, b) => a.causes.length - b.causes.length,
      );
      const blamed = gathered.flatMap((one) => {
        const limit = limits.find(({ causes }) => causes.includes(displayName(one.name)));
        return limit === undefined ? [] : [[one, limit] as const];
      });
      if (blamed.length > 0) return new Map(blamed);
      if (limits.length > 0 || run.cutShortBecause !== undefined)
        return new Map(gathered.map((one) => [one, limits[0] ?? "unmeasured"]));
    }
  return new Map();
}

/** @param premise the assumption under which the limit is exceeded, as a clause that follows "if" */
export function exceededInWords(premise: string, { subject, incident, text }: ExceededLimit): string {
  return `If ${premise}, ${subject} exceeds its limit in ${incident}: ${text}.`;
}
