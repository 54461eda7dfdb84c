import * as DateTime from "effect/DateTime";
import { CALENDAR_START_MS } from "../sandbox/calendar.ts";
import type { Duration } from "../sandbox/node/realm/durations.ts";

/**
 * Matches a timestamp as ISO 8601, pg and the ORMs write it. Without a time zone it is UTC, as on every simulated host.
 */
const TIMESTAMP = /\b(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d+)?) ?(Z|[+-]\d\d:?\d\d)?/g;
const NUMBER = /(?<![\w.$-])-?\d{1,13}(?:\.\d+)?(?![\w.-])/g;

/**
 * The minimum distance from the current time at which a timestamp that a program sends to a database counts as a
 * deadline. A closer value is just the current time, read a few steps earlier.
 */
const SHORTEST_MS = 500;
/**
 * The maximum distance from the current time at which a timestamp that a program sends to a database counts as a
 * deadline. A value further away is more likely a fixed date.
 */
const LONGEST_MS = 86_400_000;
/**
 * The maximum delay between a program computing a deadline, such as `now + lease`, and sending it to a database. It is
 * the tolerance within which two timestamps count as equally far from the clock.
 */
const JITTER_MS = 20;
/**
 * The evidence needed to treat numbers as deadlines: this many distinct values must advance with the clock, over at
 * least this time.
 */
const EVIDENCE = { values: 3, ms: 1000 };

interface Sample {
  readonly value: number;
  readonly nowMs: number;
}

/**
 * Finds durations in the timestamps that programs send to databases: `now + lease`, and `now - lease` in a comparison.
 * A number counts as a timestamp if it advances with the clock.
 */
export class Deadlines {
  readonly #dates: Sample[] = [];
  /** The numbers seen so far, by their position in a command or statement. */
  readonly #numbers = new Map<string, Sample[]>();

  /**
   * Records the timestamps and numbers in a text that a program has sent.
   *
   * @param place a key that is the same for all values with the same meaning
   */
  note(place: string, text: string, nowMs: number): void {
    const rest = text.replace(TIMESTAMP, (_, date: string, time: string, zone = "Z") => {
      const parsed = DateTime.make(`${date}T${time}${zone}`);
      if (parsed._tag === "Some") this.#dates.push({ value: DateTime.toEpochMillis(parsed.value), nowMs });
      return " ";
    });
    for (const [i, number] of (rest.match(NUMBER) ?? []).entries())
      this.#numbers.getOrInsert(`${place} ${i}`, []).push({ value: Number(number), nowMs });
  }

  get durations(): readonly Duration[] {
    const offsetsMs = [...offsetsOfDates(this.#dates), ...[...this.#numbers.values()].flatMap(steadyOffsets)];
    const lengthsMs = offsetsMs.map((ms) => Math.round(Math.abs(ms) / 100) * 100);
    return [...new Set(lengthsMs)]
      .filter((ms) => ms >= SHORTEST_MS && ms <= LONGEST_MS)
      .map((ms) => ({ ms, what: "a stored deadline" }));
  }
}

/**
 * Returns the offsets of dates from the clock at the time they were sent. A past date within the run may just be a
 * stored one, such as `created_at`, so it counts only if a different date has the same offset.
 */
function offsetsOfDates(dates: readonly Sample[]): readonly number[] {
  const offsetOf = ({ value, nowMs }: Sample) => value - nowMs;
  const hasTwin = (one: Sample) =>
    dates.some(
      (other) =>
        Math.abs(other.value - one.value) >= SHORTEST_MS && Math.abs(offsetOf(other) - offsetOf(one)) <= JITTER_MS,
    );
  const isOutsideRun = ({ value, nowMs }: Sample) => value > nowMs || value < CALENDAR_START_MS - SHORTEST_MS;
  return dates.filter((one) => isOutsideRun(one) || hasTwin(one)).map(offsetOf);
}

/**
 * Returns the offsets from the clock that most of the sampled numbers share, when they are read as timestamps in
 * milliseconds or in seconds.
 */
function steadyOffsets(samples: readonly Sample[]): readonly number[] {
  const agreeing = (unitMs: number, toleranceMs: number) => {
    const offsetOf = ({ value, nowMs }: Sample) => value * unitMs - nowMs;
    const median = samples.map(offsetOf).sort((a, b) => a - b)[samples.length >> 1]!;
    const near = samples.filter((sample) => Math.abs(offsetOf(sample) - median) <= toleranceMs);
    const isSteady =
      near.length > samples.length / 2 &&
      new Set(near.map(({ value }) => value)).size >= EVIDENCE.values &&
      near.at(-1)!.nowMs - near[0]!.nowMs >= EVIDENCE.ms;
    return isSteady ? [median] : [];
  };
  // The current time in whole seconds is up to a second off, so only a larger offset is a lease.
  const isLease = (ms: number) => Math.abs(ms) > 1000 + JITTER_MS;
  return [...agreeing(1, JITTER_MS), ...agreeing(1000, 1000).filter(isLease)];
}
