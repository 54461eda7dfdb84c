// The simulated process of a Postgres, with either engine.
import process from "node:process";
import { type EmbeddedResident, serveEmbedded } from "./embedded-server.ts";
import type { Observers, ProbeMiss } from "./gaps.ts";
import type { NativeResident } from "./native/calls.ts";
import { relay } from "./native/relay.ts";
import type { Rows } from "./protocol.ts";

const { $resident: resident, $unsupported: unsupported } = globalThis as unknown as {
  readonly $resident: NativeResident | EmbeddedResident;
  readonly $unsupported: (name: string) => never;
};

/**
 * The latest rows of the probe query, which the user supplies and which runs after each commit. Properties see them as
 * `state.exports.rows`.
 */
export let rows: Rows = [];
/**
 * The error of the probe query, if it fails. Failing is normal until a migration has created its tables, but the probe
 * must succeed at the end of a run.
 */
export let postgresProbeError: string | undefined;
/** The ways in which the probe has missed a committed state, if it has. */
export let postgresProbeMisses: readonly ProbeMiss[] | undefined;

/**
 * The probe results that are not exported yet, each with the answers that wait for it. Properties see only the state at
 * the end of a step, so each result needs a step of its own.
 */
const backlog: { readonly rows: Rows; readonly error: string | undefined; readonly sends: (() => void)[] }[] = [];
let latestJson = "";
/** The time of the step that has last changed the exports. */
let exportedMs = Number.NEGATIVE_INFINITY;
/** An upper limit on the time within one step. The clock may advance by a microsecond to reach a timer. */
const STEP_MS_MAX = 0.002;

function exportNext(): void {
  if (performance.now() - exportedMs > STEP_MS_MAX) {
    const next = backlog.shift()!;
    rows = next.rows;
    postgresProbeError = next.error;
    exportedMs = performance.now();
    for (const send of next.sends) send();
  }
  if (backlog.length > 0) setTimeout(exportNext, 1);
}

const observers: Observers = {
  onProbe(found, error) {
    const json = JSON.stringify([found, error]);
    if (json === latestJson) return;
    latestJson = json;
    backlog.push({ rows: found, error, sends: [] });
    if (backlog.length === 1) exportNext();
  },
  onProbeMiss(miss) {
    postgresProbeMisses = [...new Set([...(postgresProbeMisses ?? []), miss])];
  },
  afterProbes(send) {
    if (backlog.length === 0) send();
    else backlog.at(-1)!.sends.push(send);
  },
  onGap(name) {
    try {
      unsupported(name);
    } catch {
      // The unsupported call has been reported. Keep the server running, for simulations that allow the call.
    }
  },
};

const probe = process.env["LOOK"] ?? null;
if ("exchange" in resident) relay(resident, probe, observers);
else serveEmbedded(resident, probe, observers);
