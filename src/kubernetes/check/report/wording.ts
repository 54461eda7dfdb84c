import { pluralize } from "../../../engine/narration/numbers.ts";
import { joinNames, printable } from "../../../engine/narration/text.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { blockedIn, includesIncident, isDrain, isOfNodes, START } from "../expectations.ts";
import type { Advice, AdviceEffect, CheckResult, Guess, Risk, SourceLocation } from "../result.ts";
import { subjectName } from "../worst.ts";
import { hasUnsimulatedPods, isSilentService, PLACEMENT_CUT_SHORT } from "./findings.ts";

/** The sentences that all report formats share. They are not escaped for any format. */

export function headlineOf(risk: Risk): string {
  return `${displayName(risk)} ${risk.text}`;
}

/** Formats a source location, such as `k8s/web.yaml:7`. Returns an empty string if there is no file. */
export function placeOf({ file, line }: Partial<SourceLocation>): string {
  return file === undefined ? "" : line === undefined ? file : `${file}:${line}`;
}

/**
 * Formats a duration as `12 s`, `< 1 s` or `forever`.
 *
 * @param seconds the duration. Null and Infinity mean forever
 */
export function durationInWords(seconds: number | null): string {
  if (seconds === null || !Number.isFinite(seconds)) return "forever";
  return seconds < 1 ? "< 1 s" : `${Math.round(seconds)} s`;
}

/** Whether a risk is a warning that needs no confirmation. The other warnings are called observations. */
export function isRanked({ severity, unconfirmed }: Risk): boolean {
  return severity === "warning" && unconfirmed === undefined;
}

/** Returns the lines that follow a risk's headline: its violations, its cause, how to confirm it, and its advice. */
export function detailsOf(risk: Risk, violationsMax = Number.POSITIVE_INFINITY, hasSuggestions = true): string[] {
  const { violations = [], cause, unconfirmed } = risk;
  const more = violations.length - violationsMax;
  return [
    ...(violations.length === 0
      ? []
      : [violations.slice(0, violationsMax).join("; ") + (more > 0 ? `, and ${more} more` : "")]),
    ...(cause === undefined ? [] : [`cause: ${cause}`]),
    ...(unconfirmed === undefined ? [] : [`unconfirmed: ${unconfirmed}`]),
    ...adviceLines(risk, hasSuggestions),
  ];
}

/** Returns the parts of a risk's advice that were not simulated. */
export function suggestionsOf({ fix, advice }: Risk): readonly Omit<Advice, "outcome">[] {
  if (advice === undefined) return fix === undefined ? [] : [{ text: fix }];
  return advice.filter(({ outcome }) => outcome === "not-simulated");
}

/** Returns the lines with a risk's advice. Only advice that has helped in a simulation is called a fix. */
export function adviceLines(risk: Risk, hasSuggestions = true): readonly string[] {
  const { advice = [] } = risk;
  const having = (outcome: Advice["outcome"]) => advice.filter((one) => one.outcome === outcome);
  const helping = having("helps");
  const refuted = having("no-help");
  const effects = (some: readonly Advice[]) =>
    [...new Set(some.map(({ effect }) => otherSubjectOf(effect!, risk) + effectInWords(effect!)))].join("; ");
  const untested = hasSuggestions ? suggestionsOf(risk).map(adviceInWords) : [];
  const remains = [
    ...(refuted.length === 0 ? [] : [`no fix found: even with the usual change, ${effects(refuted)}`]),
    ...(untested.length === 0 ? [] : [`suggestion (not simulated): ${untested.join("; ")}`]),
  ];
  if (helping.length === 0) return remains;
  const { needed, possible } = dependenciesLeftBy(risk);
  const clauses = [
    effects(helping),
    ...new Set(helping.flatMap(({ caveats = [] }) => caveats)),
    ...(needed.length === 0 ? [] : [`it still goes down with ${joinNames(needed, 3)}`]),
    ...(possible.length === 0 ? [] : [`it may still go down with ${joinNames(possible, 3)}`]),
  ];
  // A program may have dependencies that no manifest shows.
  const scope = helping.some(({ effect }) => isOfNodes(effect!.incident)) ? ", counting only its own pods" : "";
  return [`fix: ${helping.map(adviceInWords).join("; ")}`, `with it${scope}: ${clauses.join("; ")}`, ...remains];
}

/** Returns the names of the workloads with which a risk's workload goes down, or may do so, in spite of its fix. */
export function dependenciesLeftBy({ advice = [] }: Risk): Record<"needed" | "possible", readonly string[]> {
  const effects = advice.flatMap(({ outcome, effect }) => (outcome === "helps" ? effect! : []));
  const namesIn = (field: "otherCauses" | "possibleCauses") => [
    ...new Set(effects.flatMap((effect) => effect[field] ?? []).map(({ name }) => name)),
  ];
  return { needed: namesIn("otherCauses"), possible: namesIn("possibleCauses") };
}

/** Names the service of an effect, unless the risk's headline is about that service. */
function otherSubjectOf({ subject }: AdviceEffect, risk: Risk): string {
  const isSame =
    subject === undefined || risk.seconds === undefined || [risk.services?.[0], displayName(risk)].includes(subject);
  return isSame ? "" : `for ${subject}, `;
}

export function adviceInWords({ text, condition, reason }: Omit<Advice, "outcome">): string {
  return `${condition === undefined ? "" : `if ${condition}, `}${text}${reason === undefined ? "" : `: ${reason}`}`;
}

/** Describes the result of simulating advice, such as `0 s in rollout`, with the cause of any failures that remain. */
function effectInWords(effect: AdviceEffect): string {
  const { incident, seconds, failedShare, cause, isUnblocked, obstacle } = effect;
  if (obstacle !== undefined) return obstacle;
  if (incident === START) return "its pods are ready before the deadline";
  const time = seconds === null ? "forever" : `for ${durationInWords(seconds)}`;
  const share = `${Math.max(1, Math.round(100 * failedShare))} %`;
  const figure =
    seconds === 0
      ? `0 s in ${incident}`
      : failedShare === 1
        ? `down ${time} in ${incident}`
        : `0 s down in ${incident}, but ${share} of the requests fail ${time}`;
  return `${isUnblocked ? "no longer blocked; " : ""}${figure}${cause === undefined ? "" : ` (${cause})`}`;
}

export function guessInWords(guess: Guess): string {
  return `${displayName(guess)} ${guess.assumed} (${guess.evidence}). To override: ${guess.override}`;
}

/**
 * Summarizes the number of risks, such as `2 failures and 3 risks (1 blocked drain)`. Returns an empty string if there
 * are none.
 */
function countRisks(risks: readonly Risk[]): string {
  const open = risks.filter((risk) => risk.severity === "failure" || isRanked(risk));
  const counted = (kinds: readonly (readonly [string, (risk: Risk) => boolean])[]) =>
    kinds.flatMap(([noun, isIt]) => (open.some(isIt) ? [pluralize(open.filter(isIt).length, noun)] : []));
  const total = counted([
    ["failure", ({ severity }) => severity === "failure"],
    ["risk", isRanked],
  ]);
  const kinds = counted([
    ["blocked rollout", ({ id }) => id === "blocked-rollout"],
    ["blocked drain", ({ id }) => id === "blocked-drain" || id === "no-drain"],
    ["silent Service", isSilentService],
  ]);
  const unconfirmed = risks.filter((risk) => risk.severity === "warning" && !isRanked(risk)).length;
  const observed = unconfirmed === 0 ? [] : [pluralize(unconfirmed, "observation")];
  const confirmed =
    total.join(observed.length === 0 ? " and " : ", ") + (kinds.length === 0 ? "" : ` (${kinds.join(", ")})`);
  return [...(total.length === 0 ? [] : [confirmed]), ...observed].join(" and ");
}

/** Names the incidents whose runs were cut short, once for each cause. */
function unfinishedIn({ incidents, fix }: CheckResult): readonly string[] {
  const runs = [...incidents, ...(fix?.incidents ?? [])].filter(({ cutShortBecause }) => cutShortBecause);
  return [...Map.groupBy(runs, ({ cutShortBecause }) => cutShortBecause!)].map(([reason, group]) => {
    const names = joinNames([...new Set(group.map(({ incident }) => incident))], 3);
    return `the end of ${names}, so any downtime may be longer (${reason})`;
  });
}

/** Names the upgrades that never reached their later nodes, whose pods therefore show no downtime. */
function stoppedUpgradesIn({ incidents }: CheckResult): readonly string[] {
  const stopped = incidents.filter(
    (one) => includesIncident(["nodes-upgraded"], one.incident) && blockedIn(one).some(isDrain),
  );
  const names = [...new Set(stopped.map(({ incident }) => incident))];
  return names.length === 0 ? [] : [`the rest of ${joinNames(names, 3)}, which a blocked drain cut short`];
}

/** Lists the things that the verdict does not cover, although a reader might assume that it does. */
export function gapsIn(result: CheckResult): readonly string[] {
  const { loaded, findings, skipped, skippedFiles = [], guesses, gate } = result;
  const unsure = [...new Set(guesses.filter(({ isWeak }) => isWeak).map(displayName))];
  const unsimulated = loaded.filter(hasUnsimulatedPods).map(displayName);
  const namesWith = (rule: string) => [...new Set(findings.filter(({ id }) => id === rule).map(displayName))];
  const gap = (text: string, names: readonly string[], most = 2) =>
    names.length === 0 ? [] : [`${text} ${joinNames(names, most)}`];
  return [
    ...unfinishedIn(result),
    ...stoppedUpgradesIn(result),
    ...gap("the end of the run with the worst placement of", namesWith(PLACEMENT_CUT_SHORT)),
    ...gap("the effect of Pod Security, which forbids the pods of", namesWith("pod-security")),
    ...gap("the downtime of", namesWith("not-measured")),
    ...gap("the effect of node-local data on", namesWith("data-on-one-node")),
    ...gap("the pods of", unsimulated, 3),
    ...gap("the possible dependencies of", unsure),
    ...gap("the Helm values in", skippedFiles),
    ...skipped.filter(({ isAskedFor }) => isAskedFor).map(({ incident, reason }) => `${incident} (${reason})`),
    ...gap("the limits in", gate.unselected ?? [], 3),
    ...gate.unknownToBaseline,
  ];
}

/**
 * Formats the verdict with its counts, such as `VIOLATED, with 1 failure`. If there are risks, it says `NO FAILURE`
 * instead of `HOLDS`, which would promise too much.
 */
export function verdictInWords({ verdict, risks }: CheckResult): string {
  const count = countRisks(risks);
  const word = { holds: "HOLDS", violated: "VIOLATED", unknown: "UNDECIDED" }[verdict];
  if (count === "") return word;
  return verdict === "holds" ? `NO FAILURE, but ${count}` : `${word}, with ${count}`;
}

/**
 * Returns the reasons for an undecided verdict as text for `seatrial.expect`: a comment with each reason, followed by
 * its statement. It is empty if the verdict line says it all.
 */
export function unmetAsYaml({ gate }: CheckResult, wrap = (text: string) => text): string {
  const { unmet = [] } = gate;
  if (unmet.length < 2 && unmet[0]?.statement === undefined) return "";
  const comment = (text: string) => wrap(printable(text)).replace(/^ */gm, "# ");
  return unmet
    .flatMap(({ reason, statement, claim, alternative }) => [
      comment(reason),
      ...(claim === undefined ? [] : [comment(`Claim: ${claim}`)]),
      ...(alternative === undefined ? [] : [`# Otherwise, state what is true, such as: ${printable(alternative)}`]),
      ...(statement === undefined ? [] : [printable(statement)]),
    ])
    .join("\n");
}

/** Returns the heading for {@link unmetAsYaml}. */
export function unmetHeading({ gate }: CheckResult): string {
  return gate.unmet?.some(({ statement }) => statement)
    ? "To get a verdict, add these lines to seatrial.expect, but only those whose claim is true:"
    : "Why there is no verdict:";
}

/** Returns the sentences that say what the verdict covers, and what was not checked. */
export function scopeInWords(result: CheckResult): string {
  const gaps = gapsIn(result);
  const sentences = [
    ...(result.gate.undecided === undefined ? [] : [result.gate.undecided]),
    ...(result.verdict === "holds" ? [whatHolds(result)] : []),
    ...(gaps.length === 0 ? [] : [`Not checked: ${gaps.join("; ")}.`]),
  ];
  return sentences.join(" ");
}

function incidentsInWords(names: readonly string[]): string {
  return names.length > 2 ? pluralize(names.length, "incident") : joinNames(names);
}

function whatHolds({ incidents, gate }: CheckResult): string {
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const measured = new Set(incidents.flatMap(({ services }) => services.map(subjectName)));
  const { limited, limitedIn } = gate;
  const where = incidentsInWords(limitedIn);
  if (gate.hasBaseline && names.length === 0) return "Nothing is new since the baseline; no incident was run.";
  if (gate.hasBaseline) {
    const all = incidentsInWords(names);
    if (limited.length === 0) return `Nothing is worse than the baseline in ${all}.`;
    return limitedIn.length === names.length
      ? `Nothing is worse than the baseline and its limit in ${all}.`
      : `Nothing is worse than the baseline in ${all}, and limits apply in ${where}.`;
  }
  if (names.length === 0) return "The simulated pods start; no incident was run.";
  const workers = incidents[0]!.workloads.filter((one) => one.hasNoService && !limited.includes(displayName(one)));
  if (limited.length === 0 && measured.size === 0 && workers.length > 0)
    return "The simulated pods start; no Service was measured, and only seatrial.expect can limit other downtime.";
  if (limited.length === 0)
    return `The simulated pods start; ${measured.size === 0 ? "no Service was measured" : "downtime has no limit (--max-outage)"}.`;
  const services = limited.filter((name) => measured.has(name)).length;
  const subjects = [
    ...(services === 0 ? [] : [pluralize(services, "Service")]),
    ...(services === limited.length ? [] : [pluralize(limited.length - services, "workload resource")]),
  ];
  const without = (count: number, who: string) => (count === 0 ? "" : `; ${who} ${count === 1 ? "has" : "have"} none`);
  const more = measured.size - services;
  const rest =
    without(more, services === limited.length ? `${more} more` : pluralize(more, "Service")) +
    without(workers.length, joinNames(workers.map(displayName), 2));
  return `${subjects.join(" and ")} ${limited.length === 1 ? "keeps its" : "keep their"} limits in ${where}${rest}.`;
}

/**
 * Returns the tone in which to show the verdict. It is `good` only if there is no risk, no downtime, and nothing
 * unchecked.
 */
export function toneOfVerdict(result: CheckResult): "good" | "doubtful" | "bad" {
  if (result.verdict === "violated") return "bad";
  const isWhole = result.verdict === "holds" && result.incidents.length > 0 && gapsIn(result).length === 0;
  const isHarmless = result.risks.every(({ id, severity }) => severity === "note" && id !== "downtime");
  return isWhole && isHarmless ? "good" : "doubtful";
}
