/** The outcome of a transaction. `unknown`: it may take effect at any time, or never. */
export type TransactionOutcome = "committed" | "aborted" | "unknown";

/** A transaction: who called it, and when. */
export interface Transaction {
  readonly process: string;
  readonly outcome: TransactionOutcome;
  /** Positions in one order of all events. */
  readonly invokedAt: number;
  /** Infinity: it was never answered. */
  readonly returnedAt: number;
}

/** An anomaly of one or two transactions, whatever the others do. */
export interface LocalAnomaly {
  readonly kind: "internal" | "incompatibleOrder" | "repeatedElement";
  readonly transaction: number;
  readonly key: number;
}

/**
 * An external read: what a transaction found under a key before it wrote there itself.
 *
 * For a register this is a version, and for a list its length. It is {@link NOTHING} where nobody has written.
 */
export interface ExternalRead {
  readonly transaction: number;
  readonly key: number;
  readonly found: number;
}

export const NOTHING = -1;

/** A value under a key. Usually every write has a value of its own. */
export interface Version {
  readonly key: number;
  readonly value: string | number;
  /** The transaction that wrote it, or {@link NO_WRITER}, or {@link SEVERAL_WRITERS}. */
  writer: number;
  /** Whether the writer wrote to the key again. */
  isIntermediate: boolean;
  /** Lists: the version that the writer appended just before, or {@link NOTHING}. */
  previous: number;
  /** The last transaction so far that read it, or {@link NO_WRITER}. */
  reader: number;
}

export const NO_WRITER = -1;
/** Then nobody can tell whose write a read has found. */
export const SEVERAL_WRITERS = -2;

/** The current transaction's view of a key. */
interface Touched {
  /** Lists: what was there before the transaction's own appends; null: it has not read the list. */
  base: readonly number[] | null;
  /** Lists: its own appends. */
  readonly own: number[];
  /** Registers: the value that the next read has to find; null: it has neither read nor written. */
  value: number | null;
}

/**
 * The transactions of a history over registers or lists, in a form that has room for millions.
 *
 * A list only grows. So each correct read is a beginning of the longest one, and its length is all that has to be kept.
 */
export class TransactionLog {
  readonly transactions: Transaction[] = [];
  readonly versions: Version[] = [];
  readonly reads: ExternalRead[] = [];
  /** Reads that contradict their own transaction. They only show that the writer came first. */
  readonly inconsistentReads: ExternalRead[] = [];
  /** Versions that a transaction read first and wrote afterwards. */
  readonly futureReads: { readonly transaction: number; readonly version: number }[] = [];
  readonly faults: LocalAnomaly[] = [];
  /** By key: its name, and the longest list that was read. */
  readonly keys: { readonly name: string; longest: readonly number[] }[] = [];
  /** Whether the keys are lists, or registers. */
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

  /** Writes the initial value of a register. A read of that value may then have come before or after. */
  reset(keyName: string): void {
    const key = this.#keyOf(keyName);
    const touched = this.#touch(key);
    const before = touched.own.pop();
    if (before !== undefined) this.versions[before]!.isIntermediate = true;
    touched.value = NOTHING;
    this.#resetKeys.add(key);
    this.hasRepeatedWrites = true;
  }

  /** Whether a read may have found any of several writes. */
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

  /** A register or a list was read, and nobody had written there. */
  readNothing(keyName: string): void {
    const key = this.#keyOf(keyName);
    const touched = this.#touch(key);
    const { base, own, value } = touched;
    if (own.length > 0 || (value ?? NOTHING) !== NOTHING || (base?.length ?? 0) > 0) this.#addAnomaly("internal", key);
    else if (value === null) this.reads.push({ transaction: this.transactions.length - 1, key, found: NOTHING });
    touched.value = NOTHING;
    touched.base ??= [];
  }

  /** A register was read. */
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

  /** A list was read. */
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

  /** Compares the elements that others appended with the longest list so far. */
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
