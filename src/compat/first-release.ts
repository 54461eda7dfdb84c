/** Exports of commit 75d08a0 that seatrial itself no longer uses. */
import type { RangeChange } from "../../models/apiserver/allocation/index.ts";
import type { Stage } from "../../models/apiserver/types.ts";
import type { ApiResponse } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { Link } from "../engine/simulator/link.ts";
import type { TraceLine } from "../engine/simulator/trace.ts";

/**
 * Compares a replayed trace with the recorded hashes of a run's events. Returns the trace line of the first event whose
 * hash differs, or null if none does.
 */
export function firstChangedEvent(recorded: string, lines: readonly TraceLine[]): TraceLine | null {
  const lastOf = new Map(lines.map((line) => [line.event, line]));
  for (let event = 0; event * 8 < recorded.length; event++) {
    const line = lastOf.get(event);
    const hash = line?.hash.toString(16).padStart(8, "0") ?? "--------";
    if (!recorded.startsWith(hash, event * 8)) return line ?? lines.at(-1) ?? null;
  }
  return null;
}

/**
 * The network links between the processes of a simulated world, each stored under the number of its lane, which is the
 * simulator's event queue for that link.
 */
export interface Links {
  get(lane: number): Link | null | undefined;
  set(lane: number, link: Link): unknown;
}

export function linksOf(_processes: number): Links {
  return new Map<number, Link>();
}

/** The API server's next step after it has allocated IP addresses and ports for a Service. */
export type AfterTaking =
  | { readonly kind: "create"; readonly tries: number }
  | Readonly<{ kind: "update"; key: string; existing: KubeObject; after: readonly RangeChange[] }>;

/** The API server's next step after it has released the IP addresses and ports of a Service. */
export type AfterGiving =
  | { readonly kind: "answer"; readonly response: ApiResponse }
  | { readonly kind: "again"; readonly key: string; readonly existing: KubeObject | null }
  | { readonly kind: "written"; readonly stage: Extract<Stage, { kind: "write" }>; readonly object: KubeObject };
