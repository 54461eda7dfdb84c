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

/** The rows that the probe query finds. Properties see them. */
export let rows: Rows = [];
/** Why the probe fails, as it does until a migration has made its tables. It must not fail at the end of a run. */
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
      // It is reported. The server goes on, for simulations that allow it.
    }
  },
};

const probe = process.env["LOOK"] ?? null;
if ("exchange" in resident) relay(resident, probe, observers);
else serveEmbedded(resident, probe, observers);
