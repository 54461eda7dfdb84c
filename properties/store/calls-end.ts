import type { ClientRequest } from "../../models/client/types.ts";
import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { takesPart } from "../raft/quorum.ts";
import { type Client, isClient, type StoreContext, type StoreProperty } from "./store-property.ts";

/** A client request that is in progress, or is waiting for its session to become free. */
interface Open {
  readonly client: Client;
  readonly session: number;
  readonly askedAt: Micros;
  readonly kind: ClientRequest["kind"];
  /** The maximum time for which the request holds a lock or a lease. */
  readonly holdsUs: Micros;
}

/**
 * Checks that, after the faults have ended, every request to a client completes, whatever its outcome. Watches have
 * separate properties. A session is exempt while it retries a call that must go to a member that is permanently lost or
 * partitioned away.
 *
 * New requests arrive all the time and wait for their turn, so the property looks at the requests made up to a cutoff
 * time. When all of those have completed, the cutoff moves forward.
 */
export const callsEnd: StoreProperty = {
  id: "store/calls-end",
  kind: "eventually",
  summary: "Everything that a client was asked to do ends, and new calls succeed.",
  source:
    'etcd, clientv3: "a request ends by its deadline"; etcd, failure modes: "the cluster automatically recovers once the majority of members become available"',
  monitor(context) {
    const open = new Map<RequestId, Open>();
    /** The time of the first liveness check, or -1 before it. The injected faults have ended by then. */
    let healedAt: Micros = -1;
    /** The cutoff time: all requests made up to this time must complete. */
    let until: Micros = -1;
    const news = new Map<RequestId, Pick<Open, "client" | "session">>();
    let succeeded = false;

    return {
      onRequest(process, id, body) {
        if (!("session" in body)) return;
        const { kind, session } = body;
        const client = process as Client;
        if (healedAt >= 0 && !succeeded) news.set(id, { client, session });
        if (kind !== "watch") open.set(id, { client, session, askedAt: context.now(), kind, holdsUs: holdsUs(body) });
      },
      onRequestLost(_process, id) {
        open.delete(id);
      },
      onReply(_process, id, response) {
        open.delete(id);
        if (succeeded || !news.has(id)) return;
        news.delete(id);
        if (response.kind === "done" && response.outcome === "ok") succeeded = true;
      },
      onCrash(process) {
        for (const [id, { client }] of open) if (client === process) open.delete(id);
        for (const [id, { client }] of news) if (client === process) news.delete(id);
      },
      pending() {
        const now = context.now();
        if (healedAt < 0) {
          healedAt = now;
          until = now;
        }
        // A contender for a lock waits until all others have held it, and later work in its session waits, too.
        let holdingUs = 0;
        for (const work of open.values()) holdingUs += work.holdsUs;
        for (const [id, work] of open) {
          const { client, session, askedAt } = work;
          if (client.status !== "up" || askedAt > until || awaitsLostMember(context, client, session)) continue;
          if (now - Math.max(askedAt, healedAt) < holdingUs) continue;
          if (now - until <= graceUs(client) && until > healedAt) continue;
          return describeOpen(id, work, now);
        }
        if (![...open.values()].some(({ client, askedAt }) => client.status === "up" && askedAt <= until)) until = now;
        if (succeeded || !context.processes.some((process) => isClient(process) && process.status === "up"))
          return null;
        for (const { client, session } of news.values()) if (awaitsLostMember(context, client, session)) return null;
        return "nothing that a client was asked to do since the heal has succeeded yet";
      },
      pendingBeforeProbes() {
        for (const [id, work] of open) {
          const { client, session } = work;
          if (client.status !== "up" || awaitsLostMember(context, client, session)) continue;
          // Locks and leases are held for seconds, and waiting for their end would make runs much longer.
          const present = requestOf(client, session);
          if (present === undefined || holdsUs(present) === 0) return describeOpen(id, work, context.now());
        }
        return null;
      },
    };
  },
};

function describeOpen(id: RequestId, { client, kind, askedAt }: Open, now: Micros): string {
  return `${client.id} has not ended ${id}, ${kind}, asked for ${Math.round((now - askedAt) / 1000)} ms ago`;
}

/** Returns the request that a session is working on. */
function requestOf({ state }: Client, session: number): ClientRequest | undefined {
  return state.sessions[session % state.sessions.length]?.work?.request;
}

/** Whether a session is busy with a call that must go to a member that will never answer. */
function awaitsLostMember({ processes }: StoreContext, client: Client, session: number): boolean {
  const request = requestOf(client, session);
  return (
    request?.kind === "call" && processes.some((process) => process.id === request.endpoint && !takesPart(process))
  );
}

function holdsUs(body: ClientRequest): Micros {
  if (body.kind === "lock") return body.holdUs + 2 * body.ttlUs;
  return body.kind === "leaseHold" ? body.keepUs + 2 * body.ttlUs : 0;
}

/**
 * Returns how long a call may take to complete. The call may run into its deadline, and so may the one before it in the
 * same session.
 */
function graceUs({ config }: Client): Micros {
  return 2 * (config.requestTimeoutUs + config.backoffMaxUs);
}
