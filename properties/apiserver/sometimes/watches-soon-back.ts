import type { Micros } from "../../../models/kernel/index.ts";
import { apiOf } from "../../cluster/informers.ts";
import type { Situation } from "../../cluster/situation.ts";

const SOON_US: Micros = 1_000_000;

/**
 * A situation that some run must reach: an API server crashes, and all informers that were watching it have an open
 * watch again within a second.
 */
export const watchesSoonBack: Situation = {
  id: "apiserver/sometimes/watches-soon-back",
  components: "cluster",
  source: "client-go tools/cache/reflector.go, watch: after EOF it watches again from the version seen last, at once",
  watch(reach, { processes, now }) {
    /** Informers without a watch, by process and resource. */
    const without = new Set<string>();
    let endedUs = 0;
    return {
      concerns: { changes: [], messages: ["apiPong"], notes: [] },
      onCrash({ id: server, config }) {
        if (config.kind !== "apiServer") return;
        endedUs = now();
        without.clear();
        for (const { id, status, state } of processes)
          for (const informer of (status === "up" && apiOf(state)?.informers) || [])
            if (informer.phase === "watching" && informer.server === server)
              without.add(`${id} ${informer.spec.resource}`);
      },
      onSend(_server, to, message) {
        if (without.size === 0 || message.kind !== "apiPong" || now() - endedUs > SOON_US) return;
        const client = processes.find(({ id }) => id === to);
        const informer = apiOf(client?.state ?? null)?.informers.find(({ watchId }) => watchId === message.watchId);
        if (informer === undefined || !without.delete(`${to} ${informer.spec.resource}`)) return;
        if (without.size === 0) reach();
      },
    };
  },
};
