/** `seatrial/checkers`: consistency checkers for histories, with or without the simulator. */

// Linearizability.
export type {
  Call,
  LinearizabilityEvidence,
  LinearizabilityVerdict,
  SearchBounds,
  SequentialModel,
} from "../engine/checkers/history.ts";
export { type CallFormat, type CallOutcome, HistoryRecorder } from "../engine/checkers/history-recorder.ts";
export { checkLinearizability, DEFAULT_BOUNDS } from "../engine/checkers/linearizability.ts";
export { type KvOp, kvModel } from "../engine/checkers/models/kv.ts";
export {
  type CasRegisterOp,
  casRegisterModel,
  type RegisterOp,
  registerModel,
} from "../engine/checkers/models/register.ts";
export { type StoreOp, storeModel } from "../engine/checkers/models/store.ts";
export { type TransactionOp, transactionModel } from "../engine/checkers/models/transactions.ts";
// Queues and sets.
export { QueueChecker } from "../engine/checkers/queue.ts";
export { SetChecker } from "../engine/checkers/set.ts";
// Isolation of transactions.
export { type Anomaly, checkIsolation, type IsolationVerdict } from "../engine/checkers/transactions/check.ts";
export { ISOLATION_LEVELS, type IsolationLevel } from "../engine/checkers/transactions/levels.ts";
export { TransactionLog } from "../engine/checkers/transactions/log.ts";
