/** When a number changed: seconds since the incident began, and the new value. The first is from before. */
export type Changes = readonly (readonly [atSeconds: number, value: number])[];

/** All numbers of a view over time, by their names. */
export type Timeline = ReadonlyMap<string, Changes>;

/** What a file says about a timeline. */
export interface About {
  readonly kubernetes: string;
  readonly kwok: string;
  readonly seconds: number;
}

/** Collects what changes. */
export class Recording {
  readonly timeline = new Map<string, [number, number][]>();

  add(atSeconds: number, view: ReadonlyMap<string, number>): void {
    const at = Math.round(atSeconds * 10) / 10;
    const isFirst = this.timeline.size === 0;
    for (const name of new Set([...this.timeline.keys(), ...view.keys()])) {
      const value = view.get(name) ?? 0;
      const changes = this.timeline.get(name) ?? [[0, isFirst ? value : 0]];
      this.timeline.set(name, changes);
      if (changes.at(-1)![1] === value) continue;
      // Of several values in a tenth of a second, the last one counts; the first of all is from before.
      if (changes.length > 1 && changes.at(-1)![0] === at) changes.pop();
      if (changes.at(-1)![1] !== value) changes.push([at, value]);
    }
  }
}

/** One line about the whole, then one a name. */
export function writeTimeline(about: About, timeline: Timeline): string {
  const names = [...timeline.keys()].sort();
  const lines = [about, ...names.map((name) => ({ name, changes: timeline.get(name) }))];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

export function readTimeline(text: string): { readonly about: About; readonly timeline: Timeline } {
  const [about, ...lines] = text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  return { about, timeline: new Map(lines.map(({ name, changes }) => [name, changes])) };
}

interface Span {
  readonly from: number;
  readonly to: number;
}

/** The longest spans in which all values are so. */
function spansOf(changes: Changes, end: number, isSo: (value: number) => boolean): readonly Span[] {
  const spans: { from: number; to: number }[] = [];
  for (const [i, [from, value]] of changes.entries()) {
    if (!isSo(value)) continue;
    const to = changes[i + 1]?.[0] ?? end;
    const last = spans.at(-1);
    if (last?.to === from) last.to = to;
    else spans.push({ from, to });
  }
  return spans;
}

/**
 * How far apart two numbers are, in seconds: the longest time by which one falls below or rises above some value earlier or later than the
 * other, or for which it does so alone.
 */
export function secondsApart(one: Changes, other: Changes, end: number): number {
  const values = new Set([...one, ...other].map(([, value]) => value));
  let worst = 0;
  for (const limit of values)
    for (const isSo of [(value: number) => value < limit, (value: number) => value >= limit])
      worst = Math.max(worst, alone(one, other, end, isSo), alone(other, one, end, isSo));
  return Math.round(worst * 10) / 10;
}

/** How long the first is so at most while the second is not, nor will be or was shortly. */
function alone(one: Changes, other: Changes, end: number, isSo: (value: number) => boolean): number {
  const gaps = spansOf(other, end, (value) => !isSo(value));
  const times = spansOf(one, end, isSo).flatMap((span) =>
    gaps.map((gap) => {
      // Before the beginning and after the end, values are as they are there.
      const from = gap.from === 0 ? -end : gap.from;
      const to = gap.to === end ? 2 * end : gap.to;
      const deepest = Math.min(span.to, Math.max(span.from, (from + to) / 2));
      return Math.min(deepest - from, to - deepest, span.to - span.from);
    }),
  );
  return Math.max(0, ...times);
}
