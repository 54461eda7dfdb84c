import type { Index, Log } from "../../models/raft/types.ts";
import type { ErrorCode } from "../../models/store/types.ts";
import { entryAt } from "../../properties/raft/log.ts";
import { commandOf } from "../../properties/store/ledger.ts";
import { applyRequest, type StoreModelState, storeModel } from "../engine/checkers/models/store.ts";

interface ExpectedResult {
  readonly state: StoreModelState;
  /** The reason why the entry's put or transaction must fail, or null. */
  readonly refusal: string | null;
}

const REASONS: Partial<Record<ErrorCode, string>> = {
  compacted: "it reads a compacted revision",
  futureRevision: "it reads a future revision",
  leaseNotFound: "its lease does not exist",
};

/** The results that the applied entries must have. A real member does not show those that it has computed. */
export class ExpectedResults {
  readonly #results: ExpectedResult[] = [{ state: storeModel.initial, refusal: null }];

  /** @param log the entries that the cluster has applied. Beyond its end, the last result stays */
  at(log: Log, index: Index): ExpectedResult {
    while (this.#results.length <= index) {
      const last = this.#results.at(-1)!;
      const entry = entryAt(log, this.#results.length);
      if (entry === undefined) return last;
      const op = commandOf(entry)?.op;
      if (op === undefined || op.kind === "leaseCheckpoint") {
        this.#results.push({ state: last.state, refusal: null });
        continue;
      }
      const { state, response } = applyRequest(last.state, op);
      const isRefused = response.kind === "error" && (op.kind === "txn" || op.kind === "put");
      this.#results.push({ state, refusal: isRefused ? (REASONS[response.code] ?? response.code) : null });
    }
    return this.#results[index]!;
  }
}
