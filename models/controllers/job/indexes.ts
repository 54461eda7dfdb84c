/** Completion indexes (kubernetes pkg/controller/job/indexed_job_utils.go). */
import type { Job, Pod } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { JOB_INDEX_ANNOTATION as INDEX_ANNOTATION } from "../../machinery/well-known.ts";

export { INDEX_ANNOTATION };

/** Indexes from `first` to `last`, both included. */
export interface Interval {
  readonly first: number;
  readonly last: number;
}

export function isIndexed(job: Job): boolean {
  return job.spec.completionMode === "Indexed";
}

/** The completion index of a pod; null if it has no valid one. */
export function indexOf(job: Job, pod: Pod): number | null {
  const text = annotationOf(pod, INDEX_ANNOTATION);
  if (text === null || !/^\+?\d+$/.test(text)) return null;
  const index = Number(text);
  return index < (job.spec.completions ?? 0) ? index : null;
}

/**
 * Parses indexes such as `1,3-5,7`. Invalid ones, and those beyond the completions, are left out
 * (parseIndexesFromString).
 */
export function parseIndexes(text: string | undefined, completions: number): readonly Interval[] {
  const intervals: Interval[] = [];
  for (const part of (text ?? "").split(",")) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
    if (first === undefined) continue;
    if (Number(first) >= completions) break;
    const before = intervals.at(-1);
    const end = Math.min(Number(last), completions - 1);
    if (before !== undefined && before.last === Number(first) - 1) intervals.splice(-1, 1, { ...before, last: end });
    else intervals.push({ first: Number(first), last: end });
  }
  return intervals;
}

/** Writes two consecutive indexes as `3,4`, and more as `3-5` (orderedIntervals.String). */
export function formatIndexes(intervals: readonly Interval[]): string {
  return intervals
    .map(({ first, last }) =>
      first === last ? `${first}` : last === first + 1 ? `${first},${last}` : `${first}-${last}`,
    )
    .join(",");
}

export function withIndexes(intervals: readonly Interval[], indexes: readonly number[]): readonly Interval[] {
  return joinIndexes(
    intervals,
    indexes.map((index) => ({ first: index, last: index })),
  );
}

/** All indexes of both lists (orderedIntervals.merge). */
export function joinIndexes(some: readonly Interval[], others: readonly Interval[]): readonly Interval[] {
  if (others.length === 0) return some;
  const merged: Interval[] = [];
  for (const interval of [...some, ...others].toSorted((one, two) => one.first - two.first)) {
    const last = merged.at(-1);
    if (last !== undefined && interval.first <= last.last + 1)
      merged[merged.length - 1] = { first: last.first, last: Math.max(last.last, interval.last) };
    else merged.push(interval);
  }
  return merged;
}

export function hasIndex(intervals: readonly Interval[], index: number): boolean {
  return intervals.some(({ first, last }) => first <= index && index <= last);
}

export function countIndexes(intervals: readonly Interval[]): number {
  return intervals.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** The lowest indexes that have neither succeeded nor failed, and have no pod (firstPendingIndexes). */
export function pendingIndexes(
  ended: readonly Interval[],
  taken: readonly number[],
  count: number,
  completions: number,
): readonly number[] {
  const pending: number[] = [];
  for (let index = 0; index < completions && pending.length < count; index++)
    if (!hasIndex(ended, index) && !taken.includes(index)) pending.push(index);
  return pending;
}
