/**
 * The kinds of message that a member still handles while its disk hangs: those between clients and its server, and
 * those between members about leases.
 */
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
 * Whether a store member handles this message even while its fsync hangs. The server still answers clients, and other
 * members' lease calls, from its applied state. Raft stops ticking, sending and committing, because a single loop does
 * all of that and also writes to disk (etcd, raftNode.start).
 */
export function bypassesDisk({ kind }: { readonly kind: string }): boolean {
  return SERVED.has(kind);
}
