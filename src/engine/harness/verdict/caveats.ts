/** Collects the remarks that reports print beside the verdict of a campaign. They explain it, and never change it. */

import { reasonOf } from "../../checkers/decide.ts";
import { briefLinesOf, fullLinesOf, inSuite } from "../../checkers/remark-lines.ts";
import { type Remark, readRemark, readRemarks, remark, sentenceOf, type WordedRemark } from "../../checkers/remarks.ts";
import { pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { describeUnreached, describeUntried } from "../campaign/fault-plan.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { sideSearchesOf } from "../results/search-results.ts";
import { decideSuite } from "./decisions.ts";
import { preexistingCaveat } from "./preexisting.ts";
import { describeUnfinished, isVerification, verificationCaveats, worldCaveats } from "./verification.ts";

/** The most sentences of one kind that reports show for the runs of a suite. The result file has all of them. */
const SENTENCES_MAX = 5;

/**
 * Returns the caveats of a verdict: limitations that do not change it, but that reports print beside it. Their number
 * and their length are bounded.
 *
 * @param isBrief whether to return one short line for each kind that the ordinary screen shows, instead of sentences
 */
export function caveatsOf(result: CampaignResult, isBrief = false): readonly string[] {
  const { suites } = result;
  if (isBrief) return briefLinesOf(suites.flatMap((suite) => briefRemarks(suite, result)));
  const sentences = suites.flatMap((suite) => [
    ...(suite.campaign === undefined ? [] : [`${suite.suite}: ${suite.campaign}.`]),
    ...derivedRemarks(suite, result).map(({ kind, sentence }) =>
      kind === "violation/preexisting" ? `${sentence}.` : `${suite.suite}: ${sentence}.`,
    ),
    ...(suite.verification ? [] : countedSentences(suite, (kind) => kind !== "property/blind-spot")),
  ]);
  return fullLinesOf([...new Set([...remarksOnEnd(result).map((one) => `${sentenceOf(one)}.`), ...sentences])]);
}

/** Returns the remarks that a user cannot act on. Reports print them below the results. */
export function footnotesOf({ suites }: Pick<CampaignResult, "suites">): readonly string[] {
  return fullLinesOf(suites.flatMap((suite) => countedSentences(suite, (kind) => kind === "property/blind-spot")));
}

function briefRemarks(suite: SuiteResult, result: CampaignResult) {
  const counted = suite.verification ? [] : countedRemarks(suite);
  const remarks = [...derivedRemarks(suite, result), ...campaignRemarks(suite), ...counted];
  return result.suites.length > 1 ? remarks.map((one) => ({ ...one, suite: suite.suite })) : remarks;
}

function remarksOnEnd({ shard, stoppedBy, suites, faults }: CampaignResult): readonly Remark[] {
  const remarks = shard.of > 1 ? [remark("campaign/part", `${shard.index + 1} of ${shard.of}`)] : [];
  if (isVerification({ suites })) return remarks;
  if (stoppedBy === "time") remarks.push(remark("campaign/time-up"));
  if (stoppedBy === "bail" && faults.length === 0) remarks.push(remark("campaign/bailed"));
  return remarks;
}

/** The remarks of the runs of a suite, the most frequent first. */
function countedRemarks(suite: SuiteResult): readonly (WordedRemark & { readonly runs: number })[] {
  return Object.entries(suite.remarks ?? {})
    .sort((a, b) => b[1] - a[1])
    .map(([sentence, runs]) => ({ ...inSuite(suite, readRemark(sentence, suite.remarkKinds)), runs }));
}

function countedSentences(suite: SuiteResult, isWanted: (kind: Remark["kind"]) => boolean): readonly string[] {
  const all = countedRemarks(suite).filter(({ kind }) => isWanted(kind));
  const shown = [...Map.groupBy(all, ({ kind }) => kind).values()].flatMap((own) => own.slice(0, SENTENCES_MAX));
  const more = all.length - shown.length;
  return [
    ...shown.map(({ sentence, runs }) => `${suite.suite}: ${sentence} (${pluralize(runs, "run")}).`),
    ...(more > 0 ? [`${suite.suite}: the result file has ${pluralize(more, "more remark")}.`] : []),
  ];
}

/** The remarks of a suite about its whole campaign. They share one text. */
function campaignRemarks({ campaign, campaignRemarks: kinds = [] }: SuiteResult): readonly WordedRemark[] {
  if (campaign === undefined) return [];
  return kinds.map((stored) => readRemark(campaign, { [campaign]: stored }));
}

/** The remarks that follow from the figures of a suite's result, and the assumptions of its searches. */
function derivedRemarks(suite: SuiteResult, result: CampaignResult): readonly WordedRemark[] {
  const { unmet } = decideSuite(suite, result);
  const limits = unmet.filter(({ preventsPass }) => !preventsPass);
  const preexisting = preexistingCaveat(suite, result);
  const remarks = [
    ...(preexisting === null ? [] : [remark("violation/preexisting", "", preexisting.replace(/\.$/, ""))]),
    ...(suite.goneFindings ?? []).map((file) => remark("finding/gone", file)),
    ...limits.flatMap((limit) =>
      limit.row.remark === undefined ? [] : remark(limit.row.remark, limit.subject, reasonOf(limit, suite.runs)),
    ),
    ...(suite.searches ?? []).flatMap(({ noun, omitted }) =>
      omitted === undefined ? [] : remark("search/omitted", noun, omitted),
    ),
    ...remarksOnContinuation(suite),
    ...remarksOnSkipped(suite),
    ...worldCaveats(suite).map(extentRemark),
  ];
  if (suite.verification !== undefined) return [...remarks.map(worded), ...remarksOnVerification(suite)];
  return [...remarks, ...(result.shard.of === 1 ? remarksOnFaultPoints(suite) : []), ...remarksOnExemptions(suite)].map(
    worded,
  );
}

function remarksOnContinuation({ continued }: SuiteResult): readonly Remark[] {
  return continued === undefined ? [] : [remark("campaign/continued", continued.reasons)];
}

/** Situations check nothing, so only the result file lists the skipped ones. */
function remarksOnSkipped({ skippedProperties = [] }: SuiteResult): readonly Remark[] {
  const ids = skippedProperties.flatMap(({ id, kind }) => (kind === "sometimes" ? [] : id));
  return ids.length === 0 ? [] : [remark("properties/skipped", ids)];
}

function worded(one: Remark): WordedRemark {
  return { ...one, sentence: sentenceOf(one) };
}

function extentRemark(sentence: string): Remark {
  return remark("verify/extent", "", sentence);
}

function remarksOnVerification(suite: SuiteResult): readonly WordedRemark[] {
  const verification = suite.verification!;
  const { searches, scope, sampled, isWidening, hasErrors } = verification;
  if (suite.violations.length > 0 || hasErrors === true)
    return describeUnfinished(verification).map(extentRemark).map(worded);
  const made = sideSearchesOf([suite]).map(({ attempts, noun }) => pluralize(attempts, noun));
  const found = `no ${suite.knownFindings.length > 0 ? "new " : ""}violation`;
  const unreached = suite.properties.flatMap(({ id, kind }) =>
    kind === "sometimes" && (suite.reached[id] ?? 0) === 0 ? id : [],
  );
  const others = [
    ...(scope === undefined ? [] : [remark("verify/some-properties", "", scope)]),
    ...(sampled === undefined || made.length === 0 ? [] : [remark("verify/sampled", joinNames(made), found)]),
    ...(suite.runs === 0 || unreached.length === 0
      ? []
      : [remark("verify/unreached", unreached, isWidening ? "complete search" : "search")]),
  ];
  return [
    ...verificationCaveats(verification).map(extentRemark).map(worded),
    ...searches.filter(({ end }) => end === "complete").flatMap(readRemarks),
    ...others.map(worded),
  ];
}

function remarksOnFaultPoints({ faultPoints = {}, workloads = {} }: SuiteResult): readonly Remark[] {
  const untried = describeUntried(faultPoints);
  const unreached = describeUnreached(workloads);
  const withoutRuns = (counts: typeof workloads) => Object.keys(counts).filter((name) => counts[name] === 0);
  return [
    ...(untried === null ? [] : [remark("fault-points/untried", withoutRuns(faultPoints), untried)]),
    ...(unreached === null ? [] : [remark("workloads/unreached", withoutRuns(workloads), unreached)]),
  ];
}

function remarksOnExemptions(suite: SuiteResult): readonly Remark[] {
  const exempt = Object.entries(suite.exemptObjects).sort((a, b) => b[1] - a[1]);
  const reasons = exempt.map(([reason, count]) => `${reason} (${pluralize(count, "object")})`);
  return exempt.length > 0 ? [remark("liveness/partial", "", reasons.join("; "))] : [];
}
