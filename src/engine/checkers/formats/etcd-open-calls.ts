import type { TxnOp } from "../../../../models/store/types.ts";
import type { Call } from "../history.ts";
import type { EtcdOp, EtcdResult } from "../models/etcd-report.ts";

/**
 * Records, for each key and value that a read returned, the revision that wrote it. Includes reads of past revisions.
 */
export class SeenValues {
  readonly #revisions = new Map<string, number>();

  add({ key, value, modRevision }: EtcdResult["kvs"][number]): void {
    const name = nameOf({ key, value });
    const known = this.#revisions.get(name) ?? modRevision;
    this.#revisions.set(name, known === modRevision ? known : 0);
  }

  /**
   * Returns the revision that reads reported for the key and value of a put. Returns null if no read saw the value, or
   * if reads reported different revisions.
   */
  revisionOf(put: Put): number | null {
    return this.#revisions.get(nameOf(put)) || null;
  }
}

interface Put {
  readonly key: string;
  readonly value: string;
}

/**
 * Narrows the linearizability search for an etcd history, by restricting each unanswered call to the revisions that the
 * other calls leave possible. Each revision is created by one call:
 *
 * - If a read found a value that only one call puts, that call created the value's revision. It took effect before the
 *   end of every call that was answered with that revision or a later one.
 * - Any other call without an answer can only create a revision that no call is known to have created.
 *
 * etcd narrows such calls by its write-ahead log (`validate/patch_history.go`), which the clients' reports do not have.
 */
export function narrowOpenCalls(calls: readonly Call<EtcdOp>[], seen: SeenValues): readonly Call<EtcdOp>[] {
  const putCounts = new Map<string, number>();
  for (const { op } of calls)
    for (const name of new Set(putsOf(op).map(nameOf))) putCounts.set(name, (putCounts.get(name) ?? 0) + 1);
  const created = calls.map(({ op }) => {
    if (op.answer !== null) return hasWritten(op) ? op.answer.revision : null;
    const unique = putsOf(op).filter((put) => putCounts.get(nameOf(put)) === 1);
    return unique.map((put) => seen.revisionOf(put)).find((revision) => revision !== null) ?? null;
  });
  const takenRevisions = new Set(created.filter((revision) => revision !== null));
  const deadlines = deadlinesOf(calls, takenRevisions);
  return calls.map((call, i) => {
    if (call.returnedAt !== Number.POSITIVE_INFINITY) return call;
    const createdRevision = created[i] ?? null;
    if (createdRevision === null) return { ...call, op: { ...call.op, takenRevisions } };
    // Event positions are integers, so use fractions to give each call a distinct return position just before the
    // deadline.
    const deadline = Math.max(deadlines.get(createdRevision)!, call.invokedAt + 1);
    const returnedAt = deadline - 1 / 2 + i / (2 * calls.length);
    return { ...call, op: { ...call.op, createdRevision }, returnedAt };
  });
}

/**
 * Maps each revision to the position of the first response that reports this revision or a later one, or to Infinity if
 * there is no such response.
 */
function deadlinesOf(calls: readonly Call<EtcdOp>[], revisions: ReadonlySet<number>): ReadonlyMap<number, number> {
  const answers = calls
    .map(({ op, returnedAt }) => ({
      revision: op.answer?.isRefused === false ? (op.answer.revision ?? 0) : 0,
      returnedAt,
    }))
    .sort((a, b) => a.revision - b.revision);
  const deadlines = new Map<number, number>();
  let first = Number.POSITIVE_INFINITY;
  for (const revision of [...revisions].sort((a, b) => b - a)) {
    while (answers.length > 0 && answers.at(-1)!.revision >= revision)
      first = Math.min(first, answers.pop()!.returnedAt);
    deadlines.set(revision, first);
  }
  return deadlines;
}

/** Whether an answer shows that its call created a revision. */
function hasWritten({ request, answer }: EtcdOp): boolean {
  if (request.kind !== "txn" || answer === null || answer.isRefused) return false;
  const operations = answer.succeeded ? request.success : request.failure;
  return operations.some(isPut) || answer.results.some(({ deleted }) => deleted > 0);
}

function putsOf({ request }: EtcdOp): readonly Put[] {
  return request.kind === "txn" ? [...request.success, ...request.failure].filter(isPut) : [];
}

function isPut(operation: TxnOp): operation is Extract<TxnOp, { kind: "put" }> {
  return operation.kind === "put";
}

function nameOf({ key, value }: Put): string {
  return JSON.stringify([key, value]);
}
