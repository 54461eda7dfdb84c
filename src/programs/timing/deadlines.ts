import * as DateTime from "effect/DateTime";
import { CALENDAR_START_MS } from "../sandbox/calendar.ts";
import type { Duration } from "../sandbox/node/realm/durations.ts";

/** A date and a time as ISO 8601, pg and the ORMs write them. Without a zone it is UTC, as on every simulated host. */
const TIMESTAMP = /\b(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d+)?) ?(Z|[+-]\d\d:?\d\d)?/g;
const NUMBER = /(?<![\w.$-])-?\d{1,13}(?:\.\d+)?(?![\w.-])/g;

/** A time that is closer to the present is the present, which was read some steps earlier. */
const SHORTEST_MS = 500;
/** A time that is further away is more likely a fixed date. */
const LONGEST_MS = 86_400_000;
/** How long before it is sent a program may have computed a deadline. */
const JITTER_MS = 20;
/** Numbers count as deadlines if this many different ones follow the clock, over at least this time. */
const EVIDENCE = { values: 3, ms: 1000 };

interface Sample {
  readonly value: number;
  readonly nowMs: number;
}

/**
 * Finds durations in the times that programs send to databases: `now + lease`, and `now - lease` in a comparison. A
 * number counts as a time if it follows the clock.
 */
export class Deadlines {
  readonly #dates: Sample[] = [];
  /** By the place in a command or statement. */
  readonly #numbers = new Map<string, Sample[]>();

  /** @param place the same for all values that have one meaning */
  note(place: string, text: string, nowMs: number): void {
    const rest = text.replace(TIMESTAMP, (_, date: string, time: string, zone = "Z") => {
      const parsed = DateTime.make(`${date}T${time}${zone}`);
      if (parsed._tag === "Some") this.#dates.push({ value: DateTime.toEpochMillis(parsed.value), nowMs });
      return " ";
    });
    for (const [i, number] of (rest.match(NUMBER) ?? []).entries()) {
      const key = `${place} ${i}`;
      if (!this.#numbers.has(key)) this.#numbers.set(key, []);
      this.#numbers.get(key)!.push({ value: Number(number), nowMs });
    }
  }

  get durations(): readonly Duration[] {
    const offsetsMs = [...offsetsOfDates(this.#dates), ...[...this.#numbers.values()].flatMap(steadyOffsets)];
    const lengthsMs = offsetsMs.map((ms) => Math.round(Math.abs(ms) / 100) * 100);
    return [...new Set(lengthsMs)]
      .filter((ms) => ms >= SHORTEST_MS && ms <= LONGEST_MS)
      .map((ms) => ({ ms, what: "a stored deadline" }));
  }
}

/** A date within the run may be one that was stored earlier, such as `created_at`. It must show twice at its distance. */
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

/** The distances from the clock that most of the numbers in one place keep, as milliseconds or as seconds. */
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
  // The present in whole seconds is up to a second off.
  const isLease = (ms: number) => Math.abs(ms) > 1000 + JITTER_MS;
  return [...agreeing(1, JITTER_MS), ...agreeing(1000, 1000).filter(isLease)];
}
