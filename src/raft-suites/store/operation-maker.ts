import { hashPair } from "../members/raft-members.ts";
import type { OperationFactory } from "../shared/episodes.ts";
import type { RevisionSpec, StoreOperation, TxnOpSpec } from "./scenario.ts";

/** The processes and keys that the workload of a run uses. */
export interface WorkloadScope {
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** How many sessions each client has. */
  readonly sessions: number;
  /** Keys with text values. All clients use them. */
  readonly keys: readonly string[];
}

/** The value of every write until {@link withUniqueValues} replaces it with a unique one. */
export const PLACEHOLDER_VALUE = "v";

/** The store keys that hold the balances of the bank workload, whose transfers move money between these accounts. */
export const ACCOUNTS = ["account/1", "account/2", "account/3"] as const;
/** The initial balance of each account in the bank workload, whose transfers move money between store keys. */
const BALANCE = 100;

/** Identifies a session of a client. */
export interface ClientSession {
  readonly client: string;
  readonly session: number;
}

/**
 * Creates the operations of episodes. An operation's session and key are derived from its time. That gives enough
 * variety without random draws, so an episode can shrink and grow while its other choices stay the same.
 */
export class OperationMaker {
  readonly #scope: WorkloadScope;
  readonly #session: ClientSession | null;

  constructor(scope: WorkloadScope, session: ClientSession | null = null) {
    this.#scope = scope;
    this.#session = session;
  }

  /**
   * Returns an OperationMaker whose operations all use this session. A session runs its operations in order, so each
   * sees the effects of the earlier ones.
   */
  as(place: ClientSession): OperationMaker {
    return new OperationMaker(this.#scope, place);
  }

  key(number: number): string {
    return pick(this.#scope.keys, hashPair(number, 1));
  }

  place(number: number): ClientSession {
    if (this.#session !== null) return this.#session;
    const { clients, sessions } = this.#scope;
    return { client: pick(clients, hashPair(number, 2)), session: (hashPair(number, 3) >>> 1) % sessions };
  }

  put(atMs: number, to?: string, count = 1, lease = 0): StoreOperation {
    const write = { key: this.key(atMs), value: PLACEHOLDER_VALUE, lease, prevKv: false };
    return { kind: "put", atMs, ...this.place(atMs), ...endpoint(to), ...write, count };
  }

  /** Reads one key, or every key with `all`. */
  get(atMs: number, options: { to?: string; revision?: RevisionSpec; serializable?: boolean; all?: boolean } = {}) {
    const { to, revision = 0, serializable = false, all = hashPair(atMs, 4) % 3 === 0 } = options;
    const read = get(all ? "" : this.key(atMs), revision, serializable);
    return { kind: "get" as const, atMs, ...this.place(atMs + 1), ...endpoint(to), ...read };
  }

  /** Puts of several keys, half of the time followed by a delete of the last one. */
  burst(atMs: number, count: number, to?: string): StoreOperation[] {
    const puts = Array.from({ length: count }, (_, i) => this.put(atMs + i, to));
    return hashPair(atMs, 10) % 2 === 0 ? puts : [...puts, this.remove(atMs + count - 1)];
  }

  /**
   * Creates a delete operation at time `atMs`. Generated operations derive their key from their time, so it deletes the
   * key that a put at the same time would write.
   */
  remove(atMs: number): StoreOperation {
    const range = { key: this.key(atMs), prefix: false, rangeEnd: "" };
    return { kind: "delete", atMs, ...this.place(atMs), ...range, prevKv: true };
  }

  keepAlive(atMs: number, lease: number, to?: string): StoreOperation {
    return { kind: "keepAlive", atMs, ...this.place(atMs), ...endpoint(to), lease };
  }

  /** A transaction that writes one key, and reads another at a revision. */
  writeAndRead(atMs: number, revision: RevisionSpec): StoreOperation {
    const read: TxnOpSpec = { kind: "get", ...get(this.key(atMs + 1), revision, false) };
    const write: TxnOpSpec = { kind: "put", key: this.key(atMs), value: PLACEHOLDER_VALUE, lease: 0, prevKv: false };
    const success = hashPair(atMs, 5) % 2 === 0 ? [write, read] : [read, write];
    return { kind: "txn", atMs, ...this.place(atMs), compare: [], success, failure: [] };
  }

  /** Watches all keys from a revision on. */
  watch(atMs: number, startRevision: RevisionSpec): StoreOperation {
    return {
      kind: "watch",
      atMs,
      ...this.place(atMs),
      key: "",
      prefix: true,
      rangeEnd: "",
      startRevision,
      prevKv: hashPair(atMs, 6) % 2 === 0,
      filters: [],
      progressNotify: hashPair(atMs, 7) % 3 !== 0,
      fragment: hashPair(atMs, 8) % 3 === 0,
      forMs: 0,
    };
  }

  compactTo(atMs: number, keep: number): StoreOperation {
    return { kind: "compactTo", atMs, ...this.place(atMs), keep };
  }

  /** Returns the operation factory for the episodes that all Raft-based suites share. */
  asking(): OperationFactory<StoreOperation> {
    return {
      // Half of the writes for the leader go to whichever member the client asks next, and reach the leader through it.
      write: (atMs, to, count) =>
        this.put(atMs, to === "leader" && hashPair(atMs, 9) % 2 === 0 ? undefined : to, count),
      read: (atMs, to, on) => ({ ...this.get(atMs, { to }), ...(on === undefined ? {} : { on }) }),
      transfer: (atMs, target) => ({ kind: "moveLeader", atMs, to: "leader", target }),
      demote: null,
    };
  }
}

/**
 * Returns the operation that sets the initial account balances, if the workload has transfers. It is a single
 * transaction, so at any time the sum of the accounts is either 0 or the full total.
 */
export function initialBalances(workload: readonly StoreOperation[], atMs: number): StoreOperation[] {
  if (!workload.some(({ kind }) => kind === "transfer")) return [];
  const compare = ACCOUNTS.map((key) => ({ key, target: "version", result: "equal", operand: 0 }) as const);
  const success = ACCOUNTS.map((key) => {
    return { kind: "put", key, value: String(BALANCE), lease: 0, prevKv: false } as const;
  });
  return [{ kind: "txn", atMs, client: "c1", session: 0, compare, success, failure: [] }];
}

/** Gives each write of a workload a unique value. */
export function withUniqueValues(workload: readonly StoreOperation[]): StoreOperation[] {
  return workload.map((operation, index) => {
    switch (operation.kind) {
      case "put":
        return operation.value === PLACEHOLDER_VALUE ? { ...operation, value: `v${index}` } : operation;
      case "txn": {
        const named = (branch: string) => (op: TxnOpSpec, i: number) =>
          op.kind === "put" && op.value === PLACEHOLDER_VALUE ? { ...op, value: `v${index}.${branch}${i}` } : op;
        return {
          ...operation,
          success: operation.success.map(named("s")),
          failure: operation.failure.map(named("f")),
        };
      }
      case "setAdd":
        return { ...operation, element: `e${index}` };
      case "enqueue":
        return { ...operation, value: `q${index}` };
      case "campaign":
        return { ...operation, value: `p${index}` };
      default:
        return operation;
    }
  });
}

function endpoint(to: string | undefined): { to?: string } {
  return to === undefined ? {} : { to };
}

function get(key: string, revision: RevisionSpec, serializable: boolean) {
  const defaults = { limit: 0, keysOnly: false, countOnly: false, rangeEnd: "" };
  return { key, prefix: key === "", revision, serializable, ...defaults };
}

function pick<T>(list: readonly T[], number: number): T {
  return list[(number >>> 1) % list.length]!;
}
