// The simulated process of a Postgres, with either engine.
import process from "node:process";
import { type EmbeddedResident, serveEmbedded } from "./embedded-server.ts";
import type { Observers } from "./gaps.ts";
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

const observers: Observers = {
  onProbe(found, error) {
    rows = found;
    postgresProbeError = error;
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
