// What the simulated process of a real Postgres and the thread that drives the server say to each other.
import type { Rows } from "../protocol.ts";

/** What has happened to the simulated process. Bytes are written as Latin-1. */
export type Event =
  /** `isRestart`: it has run before in this run, and its data stays. */
  | { readonly kind: "boot"; readonly isRestart: boolean; readonly seed: number; readonly probe: string | null }
  /** The first bytes of a connection are its startup message or a cancel request. */
  | { readonly kind: "open" | "data"; readonly connection: number; readonly bytes: string }
  | { readonly kind: "close"; readonly connection: number }
  | { readonly kind: "timer" };

export interface Clock {
  /** Milliseconds since some moment, and of the calendar. */
  readonly nowMs: number;
  readonly calendarMs: number;
}

/** What the simulated process has to do, once every session waits. */
export interface Outcome {
  readonly output: readonly { readonly connection: number; readonly bytes: string; readonly ends: boolean }[];
  /** When it has to send a `timer`; null: never. */
  readonly dueMs: number | null;
  /** Null: there is no new result. */
  readonly probed: { readonly rows: Rows; readonly error?: string } | null;
  readonly gaps: readonly string[];
}

/** The `$resident` of that process. The result is an {@link Outcome} as JSON. */
export interface NativeResident {
  exchange(event: Event, clock: Clock): string;
}
