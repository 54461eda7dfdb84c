import type { PageData } from "../../runner/web/data.ts";
import type { ConsoleOutput } from "../cluster/driver/command-runner.ts";
import type { ClusterHealth } from "../cluster/driver/health.ts";
import type { Tone } from "../cluster/driver/status.ts";
import type { NetworkScenarioSchema } from "../cluster/scenario/network.ts";
import type { Incident } from "./incidents.ts";

/**
 * The title, seed and cluster with which the playground starts, before the user has done anything. Fields that have
 * defaults may be omitted.
 */
export type InitialScenario = Pick<typeof NetworkScenarioSchema.Encoded, "title" | "seed" | "system">;

/** A request of the page to its cluster. */
export type PageRequest =
  /** Advances time by `ms`, but stops early after `eventsMax` simulator events, so that the page stays responsive. */
  | { readonly kind: "advance"; readonly ms: number; readonly eventsMax: number }
  /** Runs a command line from the console. `id` identifies its output. */
  | { readonly kind: "line"; readonly id: number; readonly text: string }
  /** Stops a command that keeps running, such as `get -w`. */
  | { readonly kind: "stop"; readonly id: number }
  | { readonly kind: "complete"; readonly text: string }
  /** Sets the text of the file `editor.yaml`. */
  | { readonly kind: "edit"; readonly text: string }
  /** Starts an incident, or ends it if it is active. */
  | { readonly kind: "toggle"; readonly incident: Incident }
  | { readonly kind: "save" }
  /** Requests the scenario so far, so that the user can review its run. */
  | { readonly kind: "review" };

/** A message of the cluster to the page. */
export type PageUpdate =
  | {
      readonly kind: "state";
      readonly nowMs: number;
      /** The new summary of the cluster, or null if it has not changed. */
      readonly sight: ClusterSummary | null;
      readonly news: readonly FeedEvent[];
      readonly printed: readonly ConsoleOutput[];
    }
  | { readonly kind: "completions"; readonly text: string; readonly words: readonly string[] }
  | { readonly kind: "saved"; readonly text: string; readonly outcome: string; readonly isSame: boolean }
  | { readonly kind: "review"; readonly data: PageData }
  | { readonly kind: "broken"; readonly message: string };

/** An entry in the page's event feed. */
export interface FeedEvent {
  readonly atMs: number;
  readonly who: string;
  readonly what: string;
  readonly tone: Tone;
}

/**
 * A point in a Service's availability history: the fraction of requests that the Service answers from `fromMs` until
 * the next point.
 */
export type AvailabilitySample = readonly [fromMs: number, share: number];

export type ServiceSummary = ClusterHealth["services"][number] & { readonly history: readonly AvailabilitySample[] };

/** The cluster at one moment, as the page shows it. */
export interface ClusterSummary extends ClusterHealth {
  readonly services: readonly ServiceSummary[];
  /** The active incidents. */
  readonly incidents: readonly Incident[];
  /** The names of Faults that clients have created in a served cluster. */
  readonly faults?: readonly string[];
}
