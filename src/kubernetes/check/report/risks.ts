import { joinNames } from "../../../engine/narration/text.ts";
import { displayName, displayNameOf, type ObjectName } from "../../cluster/driver/names.ts";
import { HANDOVER_SECONDS } from "../expectations.ts";
import { SHARED_DISK } from "../findings/disks.ts";
import { WITHOUT_SERVICE } from "../findings/keys.ts";
import type { ServedWorkload } from "../fix/unit.ts";
import type { Advice, CheckProblem, CheckResult, Finding, LoadedObject, Risk, SourceLocation } from "../result.ts";
import { blockedRisks } from "./blocked.ts";
import { downtimeRisks } from "./downtime.ts";
import {
  isAboutAsLong,
  parseDisplayName,
  type Remedy,
  type RemedyOutcome,
  type RemedyTest,
  type RiskDraft,
  WEIGHTS,
} from "./draft.ts";
import { doubtAboutFinding } from "./evidence.ts";
import { findingsOf, isSilentService, NO_FIGURES, NOT_SIMULATED, originOfIdle } from "./findings.ts";
import { remediesOfRule } from "./rule-remedies.ts";
import { sectionsOf } from "./sections.ts";
import { adviceInWords } from "./wording.ts";

/** The information about the manifests that deriving risks needs, and that a result does not contain. */
export interface RiskContext {
  readonly workloads: readonly ServedWorkload[];
  readonly locate: (object: ObjectName, field?: string) => SourceLocation | undefined;
  /** Runs the tests of advice. A test that it leaves out, or every test if it is omitted, counts as not simulated. */
  readonly simulate?: (tests: readonly RemedyTest[]) => ReadonlyMap<RemedyTest, RemedyOutcome>;
}

const NO_CONTEXT: RiskContext = { workloads: [], locate: () => undefined };

/**
 * Returns the risks of a result, one for each cause, the worst first. Each problem belongs to exactly one risk, and
 * makes that risk a failure.
 */
export function risksIn(
  result: Pick<CheckResult, "loaded" | "findings" | "incidents" | "problems">,
  { workloads, locate, simulate }: RiskContext = NO_CONTEXT,
): readonly Risk[] {
  const downtime = downtimeRisks(result.incidents, workloads, result.problems);
  const drafts = withoutConsequences(
    [
      ...result.loaded.flatMap(idleRisk),
      ...findingsOf(result).map((finding) => findingRisk(finding, remediesOfRule(finding, workloads, downtime))),
      ...blockedRisks(result.incidents, workloads),
      ...downtime,
    ],
    workloads,
  );
  const problemsOf = new Map(drafts.map((draft): [RiskDraft, CheckProblem[]] => [draft, []]));
  for (const problem of result.problems) {
    const scores = drafts.map((draft) => draft.explains(problem));
    const best = Math.max(0, ...scores);
    if (best === 0) problemsOf.set(problemRisk(problem), [problem]);
    else problemsOf.get(drafts[scores.indexOf(best)]!)!.push(problem);
  }
  const rated = worstFirst(
    [...problemsOf].map(([draft, problems]) => ({
      ...draft,
      risk: withDoubt(withSeverity(draft.risk, problems), draft),
    })),
  );
  const tests = rated
    .filter(({ risk }) => risk.severity !== "note")
    .flatMap(({ remedies = [] }) => remedies.flatMap(({ test }) => test ?? []));
  const outcomes = simulate?.([...new Set(tests)]) ?? new Map();
  return rated.map(({ risk, remedies }) => ({ ...locate(risk, risk.field), ...withAdvice(risk, remedies, outcomes) }));
}

/**
 * Sorts risks by section and weight. Of losses that are about equally long, the one with more dependants comes first. A
 * placement that is only possible comes after every measured outage that has dependants.
 */
function worstFirst(drafts: readonly RiskDraft[]): readonly RiskDraft[] {
  const isWider = (a: RiskDraft, b: RiskDraft) =>
    ((a.dependants ?? 0) - (b.dependants ?? 0) || (a.risk.services?.length ?? 0) - (b.risk.services?.length ?? 0)) > 0;
  const precedes = (a: RiskDraft, b: RiskDraft) =>
    [a, b].every(({ risk }) => risk.seconds !== undefined) && isAboutAsLong(a.weight, b.weight) && isWider(a, b);
  const isOfPlacement = ({ risk }: RiskDraft) => Number(risk.placementSeconds !== undefined);
  const { failures, ranked, observations, notes } = sectionsOf(drafts.map(({ risk }) => risk));
  return [failures, ranked, observations, notes].flatMap((section) => {
    const sorted: RiskDraft[] = [];
    for (const draft of drafts.filter(({ risk }) => section.includes(risk)).sort((a, b) => b.weight - a.weight)) {
      const at = sorted.findIndex((other) => precedes(draft, other));
      sorted.splice(at < 0 ? sorted.length : at, 0, draft);
    }
    const end = 1 + sorted.findLastIndex(({ dependants, weight }) => dependants && weight > HANDOVER_SECONDS);
    const head = sorted.slice(0, end).sort((a, b) => isOfPlacement(a) - isOfPlacement(b));
    return withOutageAmongWorst([...head, ...sorted.slice(end)]);
  });
}

const SHORT_OUTAGE_SECONDS = 60;

/** Moves the worst outage up to the third place, unless it is short. Broken objects stay ahead of it. */
function withOutageAmongWorst(sorted: readonly RiskDraft[]): readonly RiskDraft[] {
  const from = sorted.findIndex(({ risk, weight }) => risk.seconds !== undefined && weight > SHORT_OUTAGE_SECONDS);
  const to = Math.max(2, 1 + sorted.findLastIndex(({ weight }) => weight >= WEIGHTS.broken));
  return from > to ? sorted.toSpliced(from, 1).toSpliced(to, 0, sorted[from]!) : sorted;
}

/** Gives a risk its advice, and as its `fix` the part of that advice which the simulation has not refuted. */
function withAdvice(
  risk: Risk,
  remedies: readonly Remedy[] | undefined,
  outcomes: ReadonlyMap<RemedyTest, RemedyOutcome>,
): Risk {
  if (remedies === undefined || remedies.length === 0) return risk;
  const advice = remedies.map(
    ({ test, ...words }): Advice => ({ ...words, ...((test && outcomes.get(test)) ?? { outcome: "not-simulated" }) }),
  );
  const kept = advice.filter(({ outcome }) => outcome !== "no-help");
  const { fix: _, cause, ...rest } = risk;
  // A field is no cause if changing it has not helped.
  return {
    ...rest,
    ...(kept.length > 0 && cause !== undefined && { cause }),
    ...(kept.length === 0 ? {} : { fix: kept.map(adviceInWords).join("; ") }),
    advice,
  };
}

function withDoubt(risk: Risk, { doubt, risk: original }: RiskDraft): Risk {
  // An error in the manifests needs no confirmation to fail the check. If a baseline accepts it, it is ranked only if
  // its harm was measured.
  const isError = original.severity === "failure" && risk.severity === "failure";
  return doubt === undefined || isError || risk.severity === "note" ? risk : { ...risk, unconfirmed: doubt };
}

function withSeverity(risk: Risk, problems: readonly CheckProblem[]): Risk {
  // The baseline has accepted a failure that is no problem.
  if (problems.length === 0) return risk.severity === "failure" ? { ...risk, severity: "warning" } : risk;
  const violations = problems.flatMap(({ subject, incident, text, origin = risk, violation }) => {
    if (incident !== "") return `${incident}: ${subject}: ${text}`;
    // Only what the risk does not say itself.
    if (subject !== displayName(risk)) return `${subject} ${text}`;
    if (origin.id !== risk.id) return text;
    return violation === undefined ? [] : origin.key === risk.key ? violation : text;
  });
  return { ...risk, severity: "failure", ...(violations.length === 0 ? {} : { violations }) };
}

/** Matches the problems that come from a risk. */
function isAbout(risk: Risk): RiskDraft["explains"] {
  return ({ subject, incident, origin }) =>
    Number(
      incident === "" &&
        subject === displayName(risk) &&
        origin?.id === risk.id &&
        origin.key === risk.key &&
        origin.field === risk.field,
    );
}

function idleRisk(object: LoadedObject): readonly RiskDraft[] {
  const { kind, namespace, name, state, reason, waitsFor } = object;
  if (state !== "refused" && state !== "not started") return [];
  const risk: Risk = {
    kind,
    namespace,
    name,
    ...originOfIdle(object),
    severity: "failure",
    text: `is ${state}: ${reason}`,
    ...(waitsFor === "node"
      ? { fix: "pass your own nodes with --nodes, or relax the placement that the pods demand" }
      : {}),
  };
  return [{ risk, weight: WEIGHTS.noPods, waitsFor, explains: isAbout(risk) }];
}

/** The weights of the warnings that are more or less serious than most. Harm that needs no incident comes first. */
const WEIGHTS_OF_RULES: Readonly<Record<string, number>> = {
  "pod-security": WEIGHTS.noPods,
  "no-service-account": WEIGHTS.noPods,
  "misnamed-reference": WEIGHTS.broken,
  "missing-namespace": WEIGHTS.broken,
  "wrong-address": WEIGHTS.broken,
  "host-network-without-dns": WEIGHTS.broken,
  "egress-without-dns": WEIGHTS.broken,
  "policy-blocks-service": WEIGHTS.broken,
  "no-drain": WEIGHTS.blocked,
  [NOT_SIMULATED]: WEIGHTS.unsimulated,
  "no-budget": WEIGHTS.restart,
  "probe-kills-busy-pod": WEIGHTS.restart,
  "shutdown-beyond-grace": WEIGHTS.restart,
};

/** The downtime in the worst placement counts half, because the scheduler may never choose that placement. */
function placementWeightOf({ placementSeconds: seconds }: Finding): number | undefined {
  return seconds === undefined ? undefined : Math.min(seconds ?? WEIGHTS.longDowntime, WEIGHTS.longDowntime) / 2;
}

function findingRisk(finding: Finding, remedies: readonly Remedy[]): RiskDraft {
  const isBroken = finding.severity === "failure" || isSilentService(finding);
  const ofRule =
    finding.key === WITHOUT_SERVICE
      ? WEIGHTS.workerPlacement
      : (placementWeightOf(finding) ?? WEIGHTS_OF_RULES[finding.id]);
  const weight =
    finding.isUnused || finding.isGuessed ? WEIGHTS.doubtful : isBroken ? WEIGHTS.broken : (ofRule ?? WEIGHTS.finding);
  return { risk: finding, remedies, weight, doubt: doubtAboutFinding(finding), explains: isAbout(finding) };
}

function problemRisk({ subject, incident, text }: CheckProblem): RiskDraft {
  const risk: Risk = { ...parseDisplayName(subject), id: NO_FIGURES, severity: "failure", text: `is ${text}` };
  return {
    risk: incident === "" ? risk : { ...risk, text: "is not as expected" },
    weight: WEIGHTS.broken,
    explains: () => 0,
  };
}

/** The IDs of the findings that predict a blocked drain. */
const OF_BUDGETS: readonly string[] = ["no-drain", "two-budgets", "budget-without-scale"];

/**
 * The ID of the finding about a Service that selects unrelated pods. One selector can produce several such findings,
 * one for each workload and port.
 */
const STRAY_PODS = "selects-other-pods";

/** Merges each risk that is only a consequence of another risk into that other risk. */
function withoutConsequences(drafts: readonly RiskDraft[], workloads: readonly ServedWorkload[]): readonly RiskDraft[] {
  const find = (name: string, isIt: (risk: Risk) => boolean) =>
    drafts.find(({ risk }) => displayName(risk) === name && isIt(risk));
  const isIdle = ({ id }: Risk) => id === "not-started" || id === "refused";
  const isMisplaced = ({ risk }: RiskDraft) => risk.id === "missing-namespace";
  const sharingOf = (risk: Risk) => find(displayName(risk), ({ id }) => id === SHARED_DISK)?.risk;
  const causeOf = ({ risk }: RiskDraft): RiskDraft | undefined => {
    const name = displayName(risk);
    if (risk.missingNamespace !== undefined && risk.severity !== "failure") {
      const first = drafts.find((one) => isMisplaced(one) && one.risk.missingNamespace === risk.missingNamespace);
      return first?.risk === risk ? undefined : first;
    }
    if (risk.id === SHARED_DISK) {
      const ofDisk = drafts.filter((one) => sharingOf(one.risk)?.key === risk.key);
      const first = ofDisk.find((one) => one.waitsFor === "disk") ?? ofDisk.find((one) => one.risk.id === SHARED_DISK);
      return first?.risk === risk ? undefined : first;
    }
    if (OF_BUDGETS.includes(risk.id)) return find(name, ({ id }) => id === "blocked-drain");
    if (risk.id === "rollout-needs-spare-node") return find(name, ({ id }) => id === "blocked-rollout");
    if (risk.id === STRAY_PODS) {
      const first = find(name, ({ id, severity }) => id === STRAY_PODS && severity === risk.severity);
      return first?.risk === risk ? undefined : first;
    }
    if (risk.id === "no-budget") return find(name, ({ id, field }) => id === "downtime" && field === "spec.selector");
    // A workload that does not start has no figures that could explain the failures of its Service.
    if (risk.seconds !== undefined) return find(name, isIdle);
    if (risk.id === "not-started") return find(name, (one) => one.severity === "failure" && !isIdle(one));
    if (!isSilentService(risk)) return undefined;
    const behind = workloads.filter(({ services }) => services.some((service) => displayNameOf(service) === name));
    return behind.flatMap(({ object }) => find(displayNameOf(object), isIdle) ?? [])[0];
  };
  const rootOf = (draft: RiskDraft): RiskDraft => {
    const cause = causeOf(draft);
    return cause === undefined ? draft : rootOf(cause);
  };
  const roots = drafts.map(rootOf);
  return drafts
    .filter((draft, i) => roots[i] === draft)
    .map((draft) => {
      const joined = drafts.filter((_, i) => roots[i] === draft);
      const silent = joined.filter((one) => one !== draft && isSilentService(one.risk));
      const services = silent.map(({ risk }) => displayName(risk));
      const alike = joined
        .filter((one) => one !== draft && isMisplaced(one))
        .map(({ risk }) => `${risk.kind} ${risk.name}`);
      const text = [
        draft.risk.text,
        ...(alike.length === 0 ? [] : [`the same goes for ${joinNames(alike, 4)}`]),
        ...(silent.length === 0
          ? []
          : [`${joinNames(services, 3)} ${silent.length === 1 ? "answers" : "answer"} nothing`]),
      ].join("; ");
      // The rule knows better than the drain what is wrong with a budget.
      const { fix } = joined.find(({ risk }) => OF_BUDGETS.includes(risk.id) && risk.id !== "no-drain")?.risk ?? {};
      // Recreate does not release a disk that another workload holds.
      const sharing = draft.waitsFor === "disk" ? sharingOf(draft.risk) : undefined;
      return {
        ...draft,
        // A measured consequence confirms its cause.
        doubt: joined.every(({ doubt }) => doubt !== undefined) ? draft.doubt : undefined,
        ...(sharing === undefined && fix === undefined ? {} : { remedies: [] }),
        risk: {
          ...draft.risk,
          ...(sharing === undefined ? {} : { cause: `it ${sharing.text}`, fix: sharing.fix! }),
          text,
          ...(silent.length === 0 ? {} : { services }),
          ...(draft.risk.id === STRAY_PODS ? { text: joined.map(({ risk }) => risk.text).join("; it ") } : {}),
          ...(fix === undefined ? {} : { fix }),
        },
        explains: (problem) => Math.max(...joined.map((one) => one.explains(problem))),
      };
    });
}
