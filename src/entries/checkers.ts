/** `seatrial/checkers`: consistency checkers for histories, with or without the simulator. */

// Linearizability.
export type {
  Call,
  LinearizabilityEvidence,
  LinearizabilityVerdict,
  SearchBounds,
  SequentialModel,
} from "../checkers/history.ts";
export { type CallFormat, type CallOutcome, HistoryRecorder } from "../checkers/history-recorder.ts";
export { checkLinearizability, DEFAULT_BOUNDS } from "../checkers/linearizability.ts";
export { type KvOp, kvModel } from "../checkers/models/kv.ts";
export { type CasRegisterOp, casRegisterModel, type RegisterOp, registerModel } from "../checkers/models/register.ts";
export { type StoreOp, storeModel } from "../checkers/models/store.ts";
export { type TransactionOp, transactionModel } from "../checkers/models/transactions.ts";
// Queues and sets.
export { QueueChecker } from "../checkers/queue.ts";
export { SetChecker } from "../checkers/set.ts";
// Isolation of transactions.
export { type Anomaly, checkIsolation, type IsolationVerdict } from "../checkers/transactions/check.ts";
export { ISOLATION_LEVELS, type IsolationLevel } from "../checkers/transactions/levels.ts";
export { TransactionLog } from "../checkers/transactions/log.ts";
