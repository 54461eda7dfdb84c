import { pluralize } from "../../../engine/narration/numbers.ts";
import { joinNames, printable, truncateMiddle } from "../../../engine/narration/text.ts";
import { wrapText } from "../../../engine/reporters/format.ts";
import { type Colors, NO_COLORS } from "../../../engine/reporters/text.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import {
  ASSUMPTIONS,
  hangingIndent,
  isTakenToExist,
  readyLine,
  serviceMatrix,
  timelineLines,
  WIDTH,
} from "../render.ts";
import type { CheckResult, Guess, Risk } from "../result.ts";
import { downtimeRowsOf } from "../worst.ts";
import { NOT_SIMULATED } from "./findings.ts";
import { detailsInSection, HEADINGS, isBeside, sectionsOf, suggestionsFor } from "./sections.ts";
import {
  adviceLines,
  dependenciesLeftBy,
  detailsOf,
  durationInWords,
  guessInWords,
  headlineOf,
  isRanked,
  placeOf,
  scopeInWords,
  toneOfVerdict,
  unmetAsYaml,
  unmetHeading,
  verdictInWords,
} from "./wording.ts";

/** The number of lines that the summary may take to fit on one screen, not counting the verdict. */
const SCREEN_LINES = 37;
/** The number of failures, and also of ranked risks, that get a paragraph even if the summary then exceeds the screen. */
const RISKS_MIN = 3;
const RISKS_MAX = 5;
/** The number of the summary's lines that risks may take if there is anything else to show. */
const RISK_LINES = 29;
/** The number of lines for the risks that get no paragraph. */
const REST_LINES = 2;
const TEXT_LENGTH_MAX = 4 * WIDTH;
const GUESSED = "Guessed (seatrial.expect overrides it):";

/**
 * Renders the summary of a check: the worst risks, and the assumptions behind the figures. The table, notes and a
 * timeline follow if they fit on the screen.
 */
export function renderSummary(result: CheckResult, paint: Colors = NO_COLORS): string {
  const { risks, incidents } = result;
  const open = risks.filter(({ severity }) => severity !== "note");
  const top = [readyLine(result.loaded), ...worstRiskLines(open, paint)];
  const rows = downtimeRowsOf(incidents);
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const worst = open.find((risk) => risk.incidents !== undefined)?.incidents?.[0];
  let room = SCREEN_LINES - heightOf(top) - 2;
  const fitting = (...choices: readonly (readonly string[])[]) => {
    const lines = choices.find((choice) => heightOf(choice) <= room) ?? [];
    room -= heightOf(lines);
    return lines;
  };
  const bases = guessChoices(result.guesses).map((guessed) => basisLines(result, guessed));
  // The figures would mislead without their assumptions, so these always have room.
  const basis = bases.find((lines) => heightOf(lines) <= Math.max(room, heightOf(bases.at(-1)!) + 1))!;
  room -= heightOf(basis);
  const table = fitting(rows.length === 0 ? [] : ["", ...serviceMatrix(names, rows, result.doubtedServices)]);
  const notes = noteLines(risks).flatMap((line) => fitting([line]));
  const ofWorst = incidents.filter(({ incident }) => incident === worst);
  const timeline = fitting(table.length === 0 ? [] : timelineLines(ofWorst, paint));
  const more = paint.faint("--verbose or --html FILE shows all risks, notes, guesses, tables and timelines.");
  return `${[...top, ...table, ...timeline, ...basis, ...notes, "", more].join("\n")}\n`;
}

/** Renders the last part of the `--verbose` output: all guesses, risks and notes. */
export function renderRisks({ risks, guesses, skipped }: CheckResult, paint: Colors = NO_COLORS): string {
  const { failures, ranked, observations, notes } = sectionsOf(risks.filter((risk) => !isTakenToExist(risk)));
  const list = (some: readonly Risk[]) =>
    withIdenticalNotes(some).flatMap(([first, ...alike]) => [
      ...riskLines(first!, paint, Number.POSITIVE_INFINITY),
      ...(alike.length === 0 ? [] : [indented(alsoLine(first!, alike, Number.POSITIVE_INFINITY))]),
    ]);
  const lines = [
    ...section("Guessed:", paragraphs(guesses.map(guessInWords))),
    ...section("Not run:", paragraphs(skipped.map(({ incident, reason }) => `${incident}: ${reason}`))),
    ...section(HEADINGS.ranked, list([...failures, ...ranked])),
    ...section(HEADINGS.suggestions, paragraphs(suggestionsFor(ranked))),
    ...section(HEADINGS.observations, list(observations)),
    ...section("Notes:", list(notes)),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["", title, ...lines];
}

function paragraphs(texts: readonly string[]): readonly string[] {
  return texts.map((text) => hangingIndent(printable(text)));
}

/** Renders the reasons for an undecided verdict. The lines are not indented, so that they can be pasted. */
export function renderUnmet(result: CheckResult): string {
  const text = unmetAsYaml(result, (reason) => wrapText(reason, WIDTH, "  "));
  return text === "" ? "" : `\n${unmetHeading(result)}\n${text}\n\n`;
}

/**
 * Renders the verdict line, which ends the output. It is never wrapped, so that the verdict and the list of unchecked
 * things stay together in a log.
 */
export function renderVerdict(result: CheckResult, paint: Colors = NO_COLORS): string {
  const verdict = paint[toneOfVerdict(result)](verdictInWords(result));
  return `${`${verdict}. ${printable(scopeInWords(result))}`.trimEnd()}\n`;
}

function heightOf(lines: readonly string[]): number {
  return lines.reduce((sum, line) => sum + line.split("\n").length, 0);
}

/**
 * The ids of the kinds of risk that always have the same cause, so that the summary can report all affected objects in
 * one paragraph. The texts of such risks differ only in names and figures.
 */
const OF_ONE_CAUSE: readonly string[] = [
  "blocked-rollout",
  NOT_SIMULATED,
  "no-budget",
  "may-share-a-node",
  "rollout-needs-spare-node",
  "probe-kills-start",
];

/** The number of further objects that the paragraph of a risk names. Any others count as risks that are not shown. */
const ALIKE_MAX = 8;

/** Returns a key that is the same for risks whose paragraphs would differ only in names, figures and evidence. */
function paragraphKeyOf({ severity, id, cause, fix, text, advice, unconfirmed }: Risk): string {
  const parts = advice?.map((one) => [
    one.text,
    one.condition,
    one.caveats,
    one.outcome,
    one.effect?.failedShare === 1,
  ]);
  return JSON.stringify([severity, id, !unconfirmed, parts ?? fix, OF_ONE_CAUSE.includes(id) ? "" : (cause ?? text)]);
}

/**
 * Renders the worst risks and observations. An observation may mean that nothing works, so the headline of the first one
 * always has room.
 */
function worstRiskLines(risks: readonly Risk[], paint: Colors): readonly string[] {
  const { failures, ranked, observations } = sectionsOf(risks);
  const brief = section(HEADINGS.observations, [
    ...observations.slice(0, 1).map((risk) => riskLines(risk, paint, 1)[0]!),
    ...restLines(observations.slice(1)),
  ]);
  const layouts = layoutsOf([...failures, ...ranked], paint);
  const worst = layouts.findLast((lines) => heightOf([...lines, ...brief]) <= RISK_LINES) ?? layouts[0] ?? [];
  const observed = layoutsOf(observations, paint).findLast((lines) => heightOf([...worst, ...lines]) <= RISK_LINES);
  return [...worst, ...(observed ?? brief)];
}

/**
 * Renders risks with one paragraph, with two, and so on. Objects share a paragraph only if each would get the same cause
 * and advice alone.
 */
function layoutsOf(risks: readonly Risk[], paint: Colors): readonly (readonly string[])[] {
  const groups = [...Map.groupBy(risks, paragraphKeyOf).values()].map((group) => group.slice(0, 1 + ALIKE_MAX));
  const paragraphOf = ([first, ...alike]: readonly Risk[]) => [
    ...riskLines(first!, paint, 1),
    ...(alike.length === 0 ? [] : [indented(alsoLine(first!, alike))]),
  ];
  const { failures, ranked } = sectionsOf(risks);
  const worst = [failures, ranked].flatMap((some) => some.slice(0, RISKS_MIN));
  // Blocked operations and failures come first, but never take the room of the worst outage.
  const outage = groups.find(([first]) => first!.id === "downtime" && !first!.unconfirmed);
  return groups.slice(0, RISKS_MAX).map((_, i) => {
    const shown = groups.filter((group, at) => at <= i || group === outage || worst.includes(group[0]!)).flat();
    const sections = sectionsOf(shown);
    return [
      ...(["failures", "ranked", "observations"] as const).flatMap((name) =>
        section(HEADINGS[name], [...Map.groupBy(sections[name], paragraphKeyOf).values()].flatMap(paragraphOf)),
      ),
      ...restLines(risks.filter((risk) => !shown.includes(risk))),
      ...section(HEADINGS.suggestions, paragraphs(suggestionsFor(shown, true))),
    ];
  });
}

/** Returns the duration of a risk's harm, which is Infinity if it is endless, or undefined if it has no figure. */
function figureOf({ placementSeconds, seconds = placementSeconds }: Risk): number | undefined {
  return seconds === null ? Number.POSITIVE_INFINITY : seconds;
}

/**
 * Counts the risks that have no paragraph, and names their rules with the worst figures. Endless harm comes first. To
 * fit, the text names fewer objects, and then fewer rules.
 */
function restLines(left: readonly Risk[]): readonly string[] {
  if (left.length === 0) return [];
  const isEndless = (risk: Risk) => figureOf(risk) === Number.POSITIVE_INFINITY;
  const sorted = left.toSorted((a, b) => Number(isEndless(b)) - Number(isEndless(a)));
  const groups = [...Map.groupBy(sorted, (risk) => `${labelOf(risk)} ${isEndless(risk)}`).values()];
  const textOf = (rulesMax: number, namesMax: number) => {
    const rules = groups.slice(0, rulesMax).map((group) => ruleInWords(group, namesMax));
    const others = groups.slice(rulesMax).flat().length;
    return `… and ${left.length} more: ${rules.join(", ")}${others === 0 ? "" : ` and ${pluralize(others, "other")}`}`;
  };
  const choices = paragraphs(groups.flatMap((_, i) => [3, 2, 1].map((names) => textOf(groups.length - i, names))));
  return [choices.find((text) => heightOf([text]) <= REST_LINES) ?? choices.at(-1)!];
}

/** Describes the risks of one rule, such as `downtime from replicas (up to 357 s: web and api)`. */
function ruleInWords(risks: readonly Risk[], namesMax: number): string {
  const figures = risks.flatMap((risk) => figureOf(risk) ?? []);
  const bound = new Set(figures.map(durationInWords)).size > 1 ? "up to " : "";
  const time = figures.length === 0 ? "" : `${bound}${durationInWords(Math.max(...figures))}: `;
  const names = risks.map(({ name }) => shorten(name));
  return `${labelOf(risks[0]!)} (${time}${joinNames(names, namesMax)})`;
}

/**
 * Returns a short label for a risk: its rule, such as `no-drain`, or also its field for a rule with many causes, such
 * as `downtime from replicas`.
 */
function labelOf({ id, seconds, field }: Risk): string {
  if (seconds === undefined || field === undefined) return id;
  const parts = field.replace(/\.type$/, "").split(".");
  return `${id} from ${parts.at(-1)!.replace("selector", "no budget")}`;
}

/** Names the further objects of a paragraph, such as `also: Deployment shop/web (351 s, k8s/web.yaml:7)`. */
function alsoLine(first: Risk, risks: readonly Risk[], namesMax = ALIKE_MAX): string {
  const names = risks.map((risk) => {
    const seconds = figureOf(risk);
    const { needed, possible } = dependenciesLeftBy(risk);
    const facts = [
      seconds === undefined ? "" : durationInWords(seconds),
      needed.length > 0
        ? `needs ${joinNames(needed, 2)}`
        : possible.length > 0
          ? `may need ${joinNames(possible, 2)}`
          : "",
      risks.length === 1 ? placeOf(risk) : "",
    ].filter((text) => text !== "");
    const name = risks.length > 1 && isBeside(risk, first) ? risk.name : displayName(risk);
    return facts.length === 0 ? name : `${name} (${facts.join(", ")})`;
  });
  const hasCondition = first.advice?.some(({ condition, outcome }) => condition && outcome === "helps");
  return `also${hasCondition ? `, ${risks.length > 1 ? "each " : ""}on the same condition` : ""}: ${joinNames(names, namesMax)}`;
}

/** Removes the middle of a long text, and with it the words that the cut would split. */
function shorten(text: string): string {
  if (text.length <= TEXT_LENGTH_MAX) return text;
  const cut = truncateMiddle(text, TEXT_LENGTH_MAX - 2);
  return cut.replace(/ \S{0,40}…\S{0,40} /, " … ");
}

function riskLines(risk: Risk, paint: Colors, violationsMax: number): readonly string[] {
  const cut = (text: string) => (Number.isFinite(violationsMax) ? shorten(text) : text);
  const mark = { failure: paint.bad("✗"), warning: paint.doubtful(isRanked(risk) ? "!" : "?"), note: paint.faint("·") }[
    risk.severity
  ];
  const place = placeOf(risk);
  const headline = `${place === "" ? "" : `${cut(place)}: `}${cut(headlineOf(risk))}`;
  return [
    `  ${mark} ${indented(headline).trimStart()}`,
    ...detailsInSection(risk, violationsMax).map((text) =>
      indented(risk.advice && adviceLines(risk).includes(text) ? text : cut(text)),
    ),
  ];
}

function indented(text: string): string {
  return wrapText(printable(text), WIDTH, "    ");
}

/**
 * Returns alternative texts for the guesses, longest first, so that the caller can pick one that fits: the guesses with
 * their evidence if there are few, then one clause for each object, then ever fewer clauses, one guess, and a count.
 */
function guessChoices(guesses: readonly Guess[]): readonly string[] {
  if (guesses.length === 0) return [""];
  const full = guesses.map((guess) => `${shortNameOf(guess)} ${guess.assumed} (${guess.evidence})`).join("; ");
  // The dependencies that the figures include matter most, so their objects are the last to be left out.
  const isNeed = ({ service, isWeak }: Guess) => service !== undefined && !isWeak;
  const hasNeeds = (group: readonly Guess[]) => Number(group.some(isNeed));
  const groups = [...Map.groupBy(guesses, displayName).values()].sort((a, b) => hasNeeds(b) - hasNeeds(a));
  const clauses = groups.map((group) => {
    const name = shortNameOf(group[0]!);
    const namespace = group[0]!.namespace;
    const dependencies = (verb: string, isWeak: true | undefined) => {
      const services = group.flatMap((one) => (one.isWeak === isWeak ? (one.service ?? []) : []));
      return services.length === 0 ? [] : [`${verb} ${joinNames(services)}`];
    };
    const parts = [
      ...group.flatMap(({ assumed, service }) => (service === undefined ? assumed : [])),
      ...dependencies("needs", undefined),
      ...dependencies("may need", true),
    ];
    return `${name} ${parts.join(", ").replaceAll(`${namespace}/`, "")}`;
  });
  const first = (most: number) =>
    [...clauses.slice(0, most), `more about ${pluralize(clauses.length - most, "object")}`].join("; ");
  const main = guesses.find(isNeed) ?? guesses[0]!;
  const cuts = [8, 5, 3, 2, 1].filter((most) => most < clauses.length).map(first);
  return [
    ...(guesses.length <= 3 ? [full] : []),
    clauses.join("; "),
    ...cuts,
    ...(guesses.length > 1 ? [`${shortNameOf(main)} ${main.assumed}; ${guesses.length - 1} more`] : []),
    `${pluralize(guesses.length, "fact")} about ${pluralize(groups.length, "object")}`,
  ];
}

function shortNameOf({ kind, name }: Guess): string {
  return SERVING_KINDS.includes(kind) ? name : `${kind} ${name}`;
}

/** Renders the assumptions behind the figures: guesses about the programs, and objects that are assumed to exist. */
function basisLines({ findings, incidents }: CheckResult, guessed: string): readonly string[] {
  const taken = findings.filter(isTakenToExist).map(displayName);
  const lines = [
    ...(guessed === "" ? [] : [`${GUESSED} ${guessed}.`]),
    ...(taken.length === 0 ? [] : [`Not among the manifests, and taken to exist: ${joinNames(taken, 3)}.`]),
    ...(incidents.length === 0 ? [] : [ASSUMPTIONS]),
  ];
  return lines.length === 0 ? [] : ["", ...lines.map((line) => wrapText(printable(line), WIDTH, "  ").trimStart())];
}

function noteLines(risks: readonly Risk[]): readonly string[] {
  const notes = risks
    .filter((risk) => risk.severity === "note" && !isTakenToExist(risk))
    .filter(({ id, incidents }) => incidents === undefined || id === "downtime");
  return withIdenticalNotes(notes).map(([first, ...alike]) => {
    const text = `Note: ${shorten(headlineOf(first!))}${alike.length === 0 ? "" : `; ${alsoLine(first!, alike)}`}`;
    return wrapText(printable(text), WIDTH, "  ").trimStart();
  });
}

/** Groups the notes that say the same about different objects. Every other risk is a group of its own. */
function withIdenticalNotes(risks: readonly Risk[]): readonly (readonly Risk[])[] {
  const keyOf = (risk: Risk) =>
    JSON.stringify(risk.severity === "note" ? [risk.id, risk.text, detailsOf(risk)] : risks.indexOf(risk));
  return [...Map.groupBy(risks, keyOf).values()];
}
