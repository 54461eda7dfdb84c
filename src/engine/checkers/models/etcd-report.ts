import type { StoreResponse, TxnOpResponse } from "../../../../models/store/types.ts";
import type { SequentialModel } from "../history.ts";
import { applyRequest, isReadRequest, type StoreModelRequest, type StoreModelState, storeModel } from "./store.ts";

/** The answer to one operation, as etcd's robustness tests record it. */
export interface EtcdResult {
  readonly kvs: readonly { readonly key: string; readonly value: string; readonly modRevision: number }[];
  readonly count: number;
  readonly deleted: number;
}

/** A request to etcd and its recorded response. `answer` is null if the response is unknown. */
export interface EtcdOp {
  readonly request: StoreModelRequest;
  readonly answer: {
    /** The store's revision according to the response, or null if the response does not report it reliably. */
    readonly revision: number | null;
    readonly isRefused: boolean;
    readonly succeeded: boolean;
    readonly results: readonly EtcdResult[];
  } | null;
  /**
   * For an unanswered call, the revision that it must have created, because a read found its value at that revision.
   */
  readonly createdRevision?: number;
  /** For an unanswered call, the revisions that it cannot have created, because other calls did. */
  readonly takenRevisions?: ReadonlySet<number>;
}

/** A variant of {@link storeModel} for responses in the form in which etcd's robustness tests record them. */
export const etcdModel: SequentialModel<StoreModelState, EtcdOp> = {
  name: "etcd",
  initial: storeModel.initial,
  step(state, { request, answer, createdRevision, takenRevisions }) {
    if (createdRevision !== undefined) {
      const after = createdRevision === state.revision + 1 ? applyRequest(state, request).state : state;
      return after.revision > state.revision ? after : undefined;
    }
    // Reject early if the response's revision is neither the current nor the next one. This rules out most calls in
    // most states.
    const revision = answer?.revision ?? null;
    if (revision !== null && revision !== state.revision && revision !== state.revision + 1) return undefined;
    const { state: after, response } = applyRequest(state, request);
    if (after.revision > state.revision && takenRevisions?.has(after.revision) === true) return undefined;
    return answer === null || isAnswered(response, after, answer) ? after : undefined;
  },
  identity: storeModel.identity,
  effect({ request, answer, createdRevision, takenRevisions }) {
    if (isReadRequest(request)) return "reads";
    return answer === null && createdRevision === undefined && takenRevisions === undefined ? "total" : "other";
  },
  describe({ request, answer, createdRevision }) {
    const unknown = createdRevision === undefined ? "?" : `?, read at revision ${createdRevision}`;
    return `${JSON.stringify(request)} = ${answer === null ? unknown : JSON.stringify(answer)}`;
  },
  describeState: storeModel.describeState,
};

function isAnswered(
  response: StoreResponse,
  after: StoreModelState,
  { revision, isRefused, succeeded, results }: NonNullable<EtcdOp["answer"]>,
): boolean {
  if (isRefused || response.kind === "error") return isRefused && response.kind === "error";
  if (revision !== null && revision !== after.revision) return false;
  if (response.kind === "range") return isResult(response, results[0]!);
  if (response.kind !== "txn") return true;
  const { responses } = response;
  if (response.succeeded !== succeeded || responses.length !== results.length) return false;
  return responses.every((expected, i) => isResult(expected, results[i]!));
}

function isResult(expected: TxnOpResponse, { kvs, count, deleted }: EtcdResult): boolean {
  if (expected.kind === "deleteRange") return expected.deleted === deleted;
  if (expected.kind !== "range") return true;
  if (expected.count !== count || expected.kvs.length !== kvs.length) return false;
  return expected.kvs.every(({ key, value, modRevision }, i) => {
    const recorded = kvs[i]!;
    return recorded.key === key && recorded.value === value && recorded.modRevision === modRevision;
  });
}
