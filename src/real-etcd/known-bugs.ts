/** Tells which scenarios can show the known findings of etcd. That saves reruns, which take seconds each. */
import { covers } from "../../models/store/key-range.ts";
import { ALL_KEYS, rangeOf } from "../raft-suites/store/requests.ts";
import type { StoreOperation, StoreScenario, TxnOpSpec } from "../raft-suites/store/scenario.ts";

type Read = Extract<TxnOpSpec, { readonly kind: "get" }>;

/** Returns false if a known finding cannot occur in a scenario with real members. */
export function meetsPreconditions(finding: string, { workload, faults }: StoreScenario): boolean {
  const inTxns = workload.flatMap((one) => (one.kind === "txn" ? [...one.success, ...one.failure] : []));
  const losesPower = faults.some(({ kind }) => kind === "crash" || kind === "crashByFile");
  switch (finding) {
    case "etcd-13871": {
      // A transaction compares the revision with that of the last compaction, which is -1 at first.
      const lowest = workload.some(({ kind }) => kind === "compact" || kind === "compactTo") ? 0 : -1;
      return inTxns.some((op) => op.kind === "get" && Number(op.revision) < lowest);
    }
    case "etcd-22209": {
      const all = [...workload, ...inTxns];
      return all.some((op) => op.kind === "get" && op.keysOnly && all.some((other) => leasesKeyIn(op, other)));
    }
    case "new-backend-is-torn":
      return losesPower;
    case "log-after-a-failed-fsync":
      return losesPower && faults.some((fault) => fault.kind === "diskError" && fault.calls === "sync");
    case "lease-checkpoint-overlooked":
      // Real members run without lease checkpoints.
      return false;
    default:
      return true;
  }
}

/** Changes the transactions that would show etcd#13871 or etcd#22445, which need no fault. */
export function avoidBugsOfTransactions(scenario: StoreScenario): StoreScenario {
  const fit = (op: TxnOpSpec, _index: number, branch: readonly TxnOpSpec[]): TxnOpSpec => {
    if (op.kind === "get" && Number(op.revision) < 0) return { ...op, revision: 0 };
    const isOpen = op.kind === "delete" && rangeOf(op).rangeEnd === ALL_KEYS.rangeEnd;
    return isOpen && branch.some(({ kind }) => kind === "put") ? { ...op, prefix: false, rangeEnd: "" } : op;
  };
  const workload = scenario.workload.map((one) =>
    one.kind === "txn" ? { ...one, success: one.success.map(fit), failure: one.failure.map(fit) } : one,
  );
  return { ...scenario, workload };
}

/** Whether an operation may attach a lease to a key in the range of a read. */
function leasesKeyIn(read: Read, operation: StoreOperation | TxnOpSpec): boolean {
  const range = rangeOf(read);
  switch (operation.kind) {
    case "put":
      return operation.lease !== 0 && covers(range, operation.key);
    case "leaseHold":
      return operation.keys.some((key) => covers(range, key));
    case "lock":
    case "campaign":
      // The key of a contender contains the id of its lease, so only a range can find it.
      return range.rangeEnd !== "";
    default:
      return false;
  }
}
