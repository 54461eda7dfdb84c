import type { PageData } from "../data.ts";
import type { Incident } from "./incidents.ts";

/** What the page asks of the cluster behind it. */
export type PageRequest =
  /** Lets time pass, but no more than this number of events: the page has to stay smooth. */
  | { readonly kind: "advance"; readonly ms: number; readonly eventsMax: number }
  /** A line of the console. `id` names its output. */
  | { readonly kind: "line"; readonly id: number; readonly text: string }
  /** Ends a command that goes on, such as `get -w`. */
  | { readonly kind: "stop"; readonly id: number }
  | { readonly kind: "complete"; readonly text: string }
  /** The text of `editor.yaml`. */
  | { readonly kind: "edit"; readonly text: string }
  /** Begins an incident, or ends it if it lasts. */
  | { readonly kind: "toggle"; readonly incident: Incident }
  | { readonly kind: "save" }
  /** Asks for what was done so far, to look at it again. */
  | { readonly kind: "review" };

/** What the cluster tells the page. */
export type PageUpdate =
  | {
      readonly kind: "state";
      readonly nowMs: number;
      readonly events: number;
      /** Null: it is as before. */
      readonly sight: ClusterSummary | null;
      readonly news: readonly FeedEvent[];
      readonly printed: readonly ConsoleOutput[];
    }
  | { readonly kind: "completions"; readonly text: string; readonly words: readonly string[] }
  | { readonly kind: "saved"; readonly text: string; readonly outcome: string; readonly isSame: boolean }
  | { readonly kind: "review"; readonly data: PageData }
  | { readonly kind: "broken"; readonly message: string };

/** How good something is. */
export type Tone = "good" | "part" | "bad" | "leaving";

/** Output of a line. */
export interface ConsoleOutput {
  readonly id: number;
  readonly text: string;
  readonly isError: boolean;
  /** Whether nothing more follows. */
  readonly hasEnded: boolean;
  /** Whether it goes on until somebody stops it. */
  readonly isEndless: boolean;
}

/** Something that has happened, in words. */
export interface FeedEvent {
  readonly atMs: number;
  readonly who: string;
  readonly what: string;
  readonly tone: Tone;
}

export interface PodSummary {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  /** `1/1` */
  readonly ready: string;
  /** The column `STATUS` of kubectl, unless that is wrong. */
  readonly status: string;
  readonly tone: Tone;
  /** Whether kubectl still says that all its containers are ready, although they are not. */
  readonly isUnnoticed: boolean;
}

export interface NodeSummary {
  readonly name: string;
  readonly zone: string;
  readonly status: string;
  readonly tone: Tone;
  readonly isCordoned: boolean;
  readonly pods: readonly PodSummary[];
}

/** The share of requests that a service has answered from a time on. */
export type AvailabilitySample = readonly [fromMs: number, share: number];

export interface ServiceSummary {
  readonly namespace: string;
  readonly name: string;
  readonly share: number;
  readonly history: readonly AvailabilitySample[];
}

export interface WorkloadSummary {
  readonly kind: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly ready: number;
  readonly wanted: number;
  readonly images: readonly string[];
}

/** A process of the control plane. */
export interface ProcessSummary {
  readonly id: string;
  readonly host: string;
  readonly isUp: boolean;
  readonly isLeader: boolean;
}

/** The cluster at a moment, as far as the page shows it. */
export interface ClusterSummary {
  readonly nodes: readonly NodeSummary[];
  /** Pods on no node. */
  readonly waiting: readonly PodSummary[];
  readonly services: readonly ServiceSummary[];
  readonly workloads: readonly WorkloadSummary[];
  readonly masters: readonly ProcessSummary[];
  /** Incidents that last. */
  readonly incidents: readonly Incident[];
  /** The names of Faults that clients have created in a served cluster. */
  readonly faults?: readonly string[];
}
