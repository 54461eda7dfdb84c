/** Messages between clients and a member's server, and between members about leases. */
const SERVED: ReadonlySet<string> = new Set([
  "call",
  "answer",
  "leaseCall",
  "leaseAnswer",
  "watchCreate",
  "watchCancel",
  "watchProgress",
  "watchAck",
  "watchResponse",
]);

/**
 * Whether a store member handles a message while its fsync hangs. Its server still answers clients, and other members
 * about leases, from the state that it has applied. Raft stops: it neither ticks nor sends nor commits, because one
 * loop does all of this and saves, too (etcd, raftNode.start).
 */
export function bypassesDisk({ kind }: { readonly kind: string }): boolean {
  return SERVED.has(kind);
}
