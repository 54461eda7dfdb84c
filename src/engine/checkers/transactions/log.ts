/** The outcome of a transaction. `unknown`: it may take effect at any time, or never. */
export type TransactionOutcome = "committed" | "aborted" | "unknown";

/** A transaction's client process, outcome and times. */
export interface Transaction {
  readonly process: string;
  readonly outcome: TransactionOutcome;
  /** The time of the invocation, as a position in the total order of all events. */
  readonly invokedAt: number;
  /** The position of the response in the order of events, or Infinity if the transaction was never answered. */
  readonly returnedAt: number;
}

/** An anomaly that is evident from one or two transactions alone, regardless of all others. */
export interface LocalAnomaly {
  readonly kind: "internal" | "incompatibleOrder" | "repeatedElement";
  readonly transaction: number;
  readonly key: number;
}

/**
 * An external read: the value that a transaction read from a key before writing to that key itself.
 *
 * `found` is a version number for a register, and the length for a list. It is {@link NOTHING} if the key had not been
 * written.
 */
export interface ExternalRead {
  readonly transaction: number;
  readonly key: number;
  readonly found: number;
}

export const NOTHING = -1;

/** A version: one value of one key. Usually every write has a unique value, so a version identifies its write. */
export interface Version {
  readonly key: number;
  readonly value: string | number;
  /** The transaction that wrote this version, or {@link NO_WRITER}, or {@link SEVERAL_WRITERS}. */
  writer: number;
  /** Whether the same transaction wrote to the key again later, so that this is not its final version. */
  isIntermediate: boolean;
  /** For lists: the version that the same transaction appended just before this one, or {@link NOTHING}. */
  previous: number;
  /** The last transaction so far that read this version, or {@link NO_WRITER}. */
  reader: number;
}

export const NO_WRITER = -1;
/**
 * The `writer` of a version that several transactions wrote. A read of such a version cannot be attributed to one
 * write.
 */
export const SEVERAL_WRITERS = -2;

/**
 * The state of one key as the transaction being recorded has seen it through its own reads and writes. Later reads of
 * that transaction must agree with it.
 */
interface Touched {
  /**
   * For a list key: the elements that the current transaction read, without its own appends at the end. Null if the
   * transaction has not read the list.
   */
  base: readonly number[] | null;
  /** For lists: the versions that the transaction has appended. */
  readonly own: number[];
  /**
   * For registers: the version that the transaction's next read must return. Null if the transaction has neither read
   * nor written the key.
   */
  value: number | null;
}

/**
 * The transactions of a history over registers or lists, stored compactly enough for millions of them.
 *
 * Lists only grow. So every correct read is a prefix of the longest read, and only its length has to be stored.
 */
export class TransactionLog {
  readonly transactions: Transaction[] = [];
  readonly versions: Version[] = [];
  readonly reads: ExternalRead[] = [];
  /**
   * Reads that contradict an earlier operation of their own transaction. They only imply that the writer of the value
   * came before the reader.
   */
  readonly inconsistentReads: ExternalRead[] = [];
  /** Versions that a transaction read first and wrote afterwards. */
  readonly futureReads: { readonly transaction: number; readonly version: number }[] = [];
  readonly faults: LocalAnomaly[] = [];
  /** For each key number, the name of the key and the longest list that was read from it. */
  readonly keys: { readonly name: string; longest: readonly number[] }[] = [];
  /** True if the keys hold lists, and false if they are registers. */
  hasLists = false;
  /** Whether several transactions wrote the same value to a key. */
  hasRepeatedWrites = false;
  /** Registers to which a transaction wrote their initial value. */
  readonly #resetKeys = new Set<number>();
  readonly #keyNumbers = new Map<string, number>();
  readonly #versionNumbers: Map<string | number, number>[] = [];
  #touched = new Map<number, Touched>();

  /** Begins the next transaction. Its reads and writes follow in their order. */
  begin(transaction: Transaction): void {
    this.transactions.push(transaction);
    this.#touched = new Map();
  }

  write(keyName: string, value: string | number): void {
    const { version, touched } = this.#written(keyName, value);
    const before = touched.own.pop();
    if (before !== undefined) this.versions[before]!.isIntermediate = true;
    touched.own.push(version);
    touched.value = version;
  }

  /**
   * Records a write that resets a register to its initial value. A read of the initial value is then ambiguous: it may
   * have come before or after this write.
   */
  reset(keyName: string): void {
    const key = this.#keyOf(keyName);
    const touched = this.#touch(key);
    const before = touched.own.pop();
    if (before !== undefined) this.versions[before]!.isIntermediate = true;
    touched.value = NOTHING;
    this.#resetKeys.add(key);
    this.hasRepeatedWrites = true;
  }

  /** Whether the value that a read returned could have come from more than one write. */
  isAmbiguous({ key, found }: ExternalRead): boolean {
    if (found === NOTHING) return this.#resetKeys.has(key);
    return !this.hasLists && this.versions[found]!.writer === SEVERAL_WRITERS;
  }

  append(keyName: string, value: string | number): void {
    this.hasLists = true;
    const { version, touched } = this.#written(keyName, value);
    const before = touched.own.at(-1);
    if (before !== undefined) this.versions[before]!.isIntermediate = true;
    this.versions[version]!.previous = before ?? NOTHING;
    touched.own.push(version);
  }

  /** Records that the current transaction read a register or a list and found it empty. */
  readNothing(keyName: string): void {
    const key = this.#keyOf(keyName);
    const touched = this.#touch(key);
    const { base, own, value } = touched;
    if (own.length > 0 || (value ?? NOTHING) !== NOTHING || (base?.length ?? 0) > 0) this.#addAnomaly("internal", key);
    else if (value === null) this.reads.push({ transaction: this.transactions.length - 1, key, found: NOTHING });
    touched.value = NOTHING;
    touched.base ??= [];
  }

  /** Records that the current transaction read `value` from a register. */
  readValue(keyName: string, value: string | number): void {
    const key = this.#keyOf(keyName);
    const found = this.#read(key, value);
    const touched = this.#touch(key);
    const read = { transaction: this.transactions.length - 1, key, found };
    if (touched.value === null) this.reads.push(read);
    else if (touched.value !== found) {
      this.#addAnomaly("internal", key);
      this.inconsistentReads.push(read);
    }
    touched.value = found;
  }

  /** Records that the current transaction read `values` from a list. */
  readList(keyName: string, values: readonly (string | number)[]): void {
    if (values.length === 0) {
      this.readNothing(keyName);
      return;
    }
    this.hasLists = true;
    const key = this.#keyOf(keyName);
    const found = values.map((value) => this.#read(key, value));
    const touched = this.#touch(key);
    const { own } = touched;
    let length = found.length - own.length;
    const endsWithOwn = own.every((version, i) => found[length + i] === version);
    if (!endsWithOwn) length = found.findLastIndex((version) => !own.includes(version)) + 1;
    const base = found.slice(0, length);
    const isOwnRepeated = own.some((version) => found.indexOf(version) !== found.lastIndexOf(version));
    if (isOwnRepeated) this.#addAnomaly("repeatedElement", key);
    else if (endsWithOwn && touched.base === null) {
      touched.base = base;
      this.#addListRead(key, base, this.reads);
    } else if (!endsWithOwn || touched.base!.length !== length || !isPrefix(base, touched.base!)) {
      this.#addAnomaly("internal", key);
      this.#addListRead(key, base, this.inconsistentReads);
    }
  }

  /**
   * Records a read of a list, and checks it against the longest read so far. `base` holds the elements that other
   * transactions appended.
   */
  #addListRead(key: number, base: readonly number[], reads: ExternalRead[]): void {
    const known = this.keys[key]!;
    const [short, long] = base.length > known.longest.length ? [known.longest, base] : [base, known.longest];
    if (long === base && new Set(base).size < base.length) this.#addAnomaly("repeatedElement", key);
    else if (!isPrefix(short, long)) this.#addAnomaly("incompatibleOrder", key);
    else {
      known.longest = long;
      reads.push({ transaction: this.transactions.length - 1, key, found: base.length === 0 ? NOTHING : base.length });
    }
  }

  #read(key: number, value: string | number): number {
    const number = this.#versionOf(key, value);
    this.versions[number]!.reader = this.transactions.length - 1;
    return number;
  }

  #written(keyName: string, value: string | number): { readonly version: number; readonly touched: Touched } {
    const key = this.#keyOf(keyName);
    const number = this.#versionOf(key, value);
    const version = this.versions[number]!;
    const isFirst = version.writer === NO_WRITER;
    version.writer = isFirst ? this.transactions.length - 1 : SEVERAL_WRITERS;
    if (!isFirst) this.hasRepeatedWrites = true;
    else if (version.reader === version.writer) this.futureReads.push({ transaction: version.writer, version: number });
    return { version: number, touched: this.#touch(key) };
  }

  #addAnomaly(kind: LocalAnomaly["kind"], key: number): void {
    this.faults.push({ kind, transaction: this.transactions.length - 1, key });
  }

  #touch(key: number): Touched {
    let touched = this.#touched.get(key);
    if (touched === undefined) {
      touched = { base: null, own: [], value: null };
      this.#touched.set(key, touched);
    }
    return touched;
  }

  #keyOf(name: string): number {
    let key = this.#keyNumbers.get(name);
    if (key === undefined) {
      key = this.keys.length;
      this.#keyNumbers.set(name, key);
      this.keys.push({ name, longest: [] });
      this.#versionNumbers.push(new Map());
    }
    return key;
  }

  #versionOf(key: number, value: string | number): number {
    const numbers = this.#versionNumbers[key]!;
    let number = numbers.get(value);
    if (number === undefined) {
      number = this.versions.length;
      numbers.set(value, number);
      this.versions.push({
        key,
        value,
        writer: NO_WRITER,
        isIntermediate: false,
        previous: NOTHING,
        reader: NO_WRITER,
      });
    }
    return number;
  }
}

function isPrefix(short: readonly number[], long: readonly number[]): boolean {
  for (let i = 0; i < short.length; i++) if (short[i] !== long[i]) return false;
  return true;
}
