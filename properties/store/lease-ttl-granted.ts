import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { isMember, type StoreProperty } from "./store-property.ts";

export const leaseTtlGranted: StoreProperty = {
  id: "store/lease-ttl-granted",
  kind: "always",
  summary: "A lease gets the TTL that was asked for, or `leaseTtlMin` if that is longer.",
  source:
    'etcd, lessor.Grant: a TTL below minLeaseTTL is raised to it; rpc.proto, LeaseGrantResponse.TTL: "the server chosen lease time-to-live"',
  monitor(context) {
    const asked = new Map<RequestId, Micros>();
    return {
      concerns: { messages: ["call", "answer"] },
      onSend(process, _to, message) {
        if (message.kind === "call" && message.request.kind === "leaseGrant")
          asked.set(message.id, message.request.ttlUs);
        if (message.kind !== "answer" || !isMember(process)) return;
        const { id, response } = message;
        const askedUs = asked.get(id);
        if (askedUs === undefined) return;
        asked.delete(id);
        const expected = Math.max(askedUs, process.config.leaseTtlMinUs);
        if (response.kind !== "leaseGrant" || response.ttlUs === expected) return;
        context.violate(
          `${process.id} grants lease ${response.id} with the wrong ${describeMismatch("TTL in ms", expected / 1000, response.ttlUs / 1000)}`,
          { request: id, askedUs },
        );
      },
    };
  },
};
