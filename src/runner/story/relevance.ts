import { SCENARIO_ACTOR } from "../../engine/narration/faults.ts";
import { WEIGHT } from "../../engine/narration/narrator.ts";
import { mentionsName } from "../../engine/narration/text.ts";
import type { StoryLine, StorySubject } from "./story.ts";

/**
 * Scores a line's relevance to an incident. The score is higher if the line shares rare names with the explanation, is
 * the first about such a name, is close to the incident in the chain of causes, or changed much.
 */
export class RelevanceScorer {
  readonly #incident: StorySubject;
  /** For each event in the chain of causes that led to the incident, its distance from the incident. */
  readonly #chain: ReadonlyMap<number, number>;
  /** The relevance score that a line gets for mentioning each name. */
  readonly #names = new Map<string, number>();
  /** Maps each alias of an object to the name that the explanation uses for it. */
  readonly #aliases: ReadonlyMap<string, string>;
  /** The processes that a fault has targeted. */
  readonly #faultTargets = new Set<string>();
  /**
   * For each name in the explanation, the first line about it: the creation of the object, or the request to create it.
   */
  readonly #origins = new Set<StoryLine>();

  constructor(lines: readonly StoryLine[], incident: StorySubject, chain: ReadonlyMap<number, number>) {
    this.#incident = incident;
    this.#chain = chain;
    const counts = new Map<string, number>();
    for (const line of lines) {
      for (const name of namesOf(line)) counts.set(name, (counts.get(name) ?? 0) + 1);
      if (isFault(line) && line.about.length <= TARGETS_MAX)
        for (const name of line.about) this.#faultTargets.add(name);
    }
    const worth = (name: string) => Math.max(0.2, 4 / (1 + Math.log2(counts.get(name)!) / 2));
    const text = `${incident.explanation} ${JSON.stringify(incident.evidence)}`;
    for (const name of counts.keys())
      if (name.length > 1 && mentionsName(name, text)) this.#names.set(name, worth(name));
    this.#aliases = aliasesOf(new Set(this.#names.keys()), lines);
    for (const [alias, name] of this.#aliases) this.#names.set(alias, this.#names.get(name)!);
    const named = new Set(this.#names.keys());
    const begun = new Set<string>();
    const inOrder = [...lines].sort((a, b) => a.number - b.number);
    // Of identical lines, consider only the last, because that is the one that a story keeps.
    const lastOf = new Map(inOrder.map((line) => [`${line.who} ${line.what}`, line]));
    for (const line of inOrder) {
      if (line.weight < WEIGHT.change || isFault(line) || lastOf.get(`${line.who} ${line.what}`) !== line) continue;
      const first = line.about.filter((name) => named.has(name) && !begun.has(name));
      for (const name of first) begun.add(name);
      if (first.length > 0) this.#origins.add(line);
    }
    // Names that changed together with one from the explanation are relevant too, at half the score.
    for (const { weight, about } of lines) {
      if (weight < WEIGHT.change || about[0] === undefined || !named.has(about[0])) continue;
      for (const name of about) if (!this.#names.has(name)) this.#names.set(name, worth(name) / 2);
    }
  }

  of(line: StoryLine): number {
    let named = 0;
    // Two names of the same thing count once.
    const things = new Set([...namesOf(line)].map((name) => this.#aliases.get(name) ?? name));
    for (const name of things) named += this.#names.get(name) ?? 0;
    const distance = this.#chain.get(line.event);
    const caused = distance === undefined ? 0 : 4 / (1 + distance / 3);
    const isNamed = line.about.some((name) => this.#names.has(name));
    if (line.weight === WEIGHT.plumbing && distance === undefined && !isNamed) return 0;
    // Old lines matter a little less.
    const age = (this.#incident.atUs - line.atUs) / 1e6;
    const recent = 0.8 + 0.2 / (1 + age / 10);
    // Routine lines such as heartbeats matter only in the incident's own event, where they may be part of the bug.
    const isOwn = distance === 0 && line.about.length > 0 && line.atUs === this.#incident.atUs;
    const weight = line.weight === WEIGHT.plumbing ? (isOwn ? 2 : -2) : line.weight;
    return (weight + Math.min(named, 8) + caused) * recent + this.#extra(line, named);
  }

  /**
   * Returns the score adjustment of a line. Favours faults, important changes in the processes that faults targeted,
   * and the first line about each name in the explanation.
   */
  #extra(line: StoryLine, named: number): number {
    if (isFault(line)) return line.about.some((name) => this.#names.has(name)) ? 3 : 1;
    // The end of a fault explains little.
    if (line.who === SCENARIO_ACTOR) return -2;
    const isTurn = line.weight === WEIGHT.turn;
    const isTarget = this.#faultTargets.has(line.who) || (line.whom !== undefined && this.#faultTargets.has(line.whom));
    const ofTarget = isTarget && line.weight >= WEIGHT.change && (named >= 1 || isTurn) ? 1.2 : 0;
    return ofTarget + (isTurn && named > 0 ? 1 : 0) + (this.#origins.has(line) ? 2 : 0);
  }
}

/**
 * When trace lines are ranked by their relevance to a violation, the targets of a fault count as relevant only if there
 * are at most this many. A fault with more targets does not single out any of them.
 */
const TARGETS_MAX = 3;

export function isFault({ role }: StoryLine): boolean {
  return role === "fault" || role === "networkFault";
}

function namesOf({ who, whom, about }: StoryLine): Set<string> {
  return new Set(whom === undefined ? [who, ...about] : [who, whom, ...about]);
}

/**
 * When trace lines are ranked by their relevance to a violation, a name counts as an alias of another only if it
 * appears in every line with that other name, and there are at least this many such lines.
 */
const LINES_MIN = 3;

/**
 * Finds aliases of the names in an explanation: names that appear in every line that has the original name. For
 * example, an explanation may use the UID of an object, while a command uses its name.
 */
function aliasesOf(named: ReadonlySet<string>, lines: readonly StoryLine[]): ReadonlyMap<string, string> {
  const together = new Map<string, { lines: number; others: readonly string[] }>();
  for (const { about } of lines)
    for (const name of about) {
      if (!named.has(name)) continue;
      const known = together.get(name) ?? { lines: 0, others: about };
      const others = known.others.every((other) => about.includes(other))
        ? known.others
        : known.others.filter((other) => about.includes(other));
      together.set(name, { lines: known.lines + 1, others });
    }
  // Sort so that a shared alias goes to the name with the most lines. A pod never appears without its owner, but the
  // owner is not merely an alias of that pod.
  const aliases = [...together].sort(([, a], [, b]) => a.lines - b.lines);
  return new Map(
    aliases.flatMap(([name, { lines: count, others }]) =>
      count < LINES_MIN ? [] : others.filter((other) => !named.has(other)).map((other) => [other, name] as const),
    ),
  );
}
