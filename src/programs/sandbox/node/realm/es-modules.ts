import type { ModuleShape } from "../instrument/es-module.ts";
import type { Callback, Members } from "./host.ts";

/** Reads an exported variable. */
type Getter = () => unknown;

/**
 * A module that takes part in ES module linking in this process: an ES module, or a CommonJS, JSON or built-in module
 * that an ES module imports.
 */
export type ModuleRecord = EsRecord | ForeignRecord;

interface ForeignRecord {
  readonly shape: null;
  readonly load: () => unknown;
  isLoaded: boolean;
  exports: Members | undefined;
  /**
   * The module's cached namespace objects. The first is for importers that honour `__esModule`, and the second for
   * those that do not.
   */
  readonly namespaces: [object?, object?];
}

export interface EsRecord {
  readonly shape: ModuleShape;
  readonly source: EsSource;
  state: "new" | "linked" | "started" | "failed";
  error?: unknown;
  /** A promise that is pending while this module, or a module that it imports, waits in a top-level `await`. */
  pending?: Promise<void> | undefined;
  dependencies: readonly ModuleRecord[];
  getters: readonly Getter[];
  /** The generator that runs a linked module. Null before linking, and for a module with top-level `await`. */
  steps: Generator | null;
  table?: ExportTable;
  namespace?: Members;
}

/**
 * The loader's description of an ES module. See `instrument/es-module.ts` for the function that the module is compiled
 * to.
 */
export interface EsSource {
  readonly path: string;
  readonly isNative: boolean;
  /**
   * Whether the module was compiled from TypeScript. If so, importing a missing name is not an error, because the
   * compiler cannot know which imported names are only types.
   */
  readonly isTyped: boolean;
  call(handle: object): unknown;
  /** Returns the module that one of this module's imports resolves to. */
  find(request: string, index: number): ModuleRecord;
  meta(): object;
}

/**
 * The exports of an ES module by name, including those from `export *`. Re-exported modules that are not ES modules are
 * listed in `foreign`, because their names are known only after they have run.
 */
interface ExportTable {
  readonly names: Map<string, readonly [owner: EsRecord, index: number]>;
  readonly foreign: ForeignRecord[];
}

export function foreignRecord(load: () => unknown): ModuleRecord {
  return { shape: null, load, isLoaded: false, exports: undefined, namespaces: [] };
}

export function esRecord(shape: ModuleShape, source: EsSource): EsRecord {
  return { shape, source, state: "new", dependencies: [], getters: [], steps: null };
}

function tableOf(record: EsRecord): ExportTable {
  if (record.table !== undefined) return record.table;
  const table: ExportTable = { names: new Map(), foreign: [] };
  const owners = new Set<ModuleRecord>([record]);
  // The loop also visits the modules that it adds.
  for (const owner of owners) {
    if (owner.shape === null) {
      table.foreign.push(owner);
      continue;
    }
    const { own, forwarded, stars } = owner.shape;
    for (let i = 0; i < own.length + forwarded.length; i++) {
      const name = own[i] ?? forwarded[i - own.length][0];
      if (!table.names.has(name) && (owner === record || name !== "default")) table.names.set(name, [owner, i]);
    }
    for (const star of stars) owners.add(owner.dependencies[star]);
  }
  record.table = table;
  return table;
}

/**
 * Returns a function that reads the current value of an imported variable.
 *
 * @param name the name of the export, or null for the whole namespace
 */
function getterOf(importer: EsRecord, request: number, name: string | null): Getter {
  const record = importer.dependencies[request];
  const { isNative, isTyped, path } = importer.source;
  if (name === null) return () => namespaceOf(record, isNative);
  if (record.shape === null)
    return name === "default" ? () => defaultOf(record.exports, isNative) : () => record.exports?.[name];
  // Most modules never need a table.
  const index = record.shape.own.indexOf(name);
  if (index >= 0) return exportAt(record, index);
  const { names, foreign } = tableOf(record);
  const found = names.get(name);
  if (found !== undefined) return exportAt(found[0], found[1]);
  if (foreign.length > 0 || isTyped)
    return () => foreign.find(({ exports }) => name in Object(exports))?.exports?.[name];
  const from = importer.shape.requests[request];
  throw new SyntaxError(`The requested module '${from}' does not provide an export named '${name}' to ${path}`);
}

function exportAt(owner: EsRecord, index: number): Getter {
  const { own, forwarded } = owner.shape;
  // A module with top-level `await` gives its variables only when it starts.
  if (index < own.length) return owner.getters[index] ?? (() => owner.getters[index]?.());
  const [, request, name] = forwarded[index - own.length];
  return getterOf(owner, request, name);
}

function defaultOf(exports: Members | undefined, isNative: boolean): unknown {
  return !isNative && exports?.__esModule ? exports.default : exports;
}

/**
 * Returns the namespace object of a module, as `import * as` sees it.
 *
 * @param isNative whether Node itself would treat the importer as an ES module: see `CodeModule.isNative`
 */
export function namespaceOf(record: ModuleRecord, isNative = true): object {
  if (record.shape === null) {
    const { exports, namespaces } = record;
    const known = namespaces[Number(isNative)];
    if (known !== undefined) return known;
    const source = Object(exports) as Members;
    const getters = Object.keys(source).map((name): Entry => [name, () => source[name]]);
    // Modules of Node that are only partly simulated inherit their other members.
    const inherited = Object.getPrototypeOf(source);
    const isPlain = [Object.prototype, Function.prototype, Array.prototype].includes(inherited);
    getters.push(["default", () => defaultOf(exports, isNative)]);
    const made = makeNamespace(getters, isPlain ? null : inherited);
    if (record.isLoaded) namespaces[Number(isNative)] = made;
    return made;
  }
  record.namespace ??= makeNamespace(entriesOf(record), null);
  return record.namespace;
}

type Entry = readonly [name: string, read: Getter];

function entriesOf(record: EsRecord): readonly Entry[] {
  const { names, foreign } = tableOf(record);
  const ofForeign = foreign.flatMap(({ exports }) =>
    Object.keys(exports ?? {}).map((name): Entry => [name, () => exports![name]]),
  );
  const own = [...names].map(([name, [owner, index]]): Entry => [name, exportAt(owner, index)]);
  return [...ofForeign.filter(([name]) => name !== "default"), ...own];
}

/**
 * Creates a module namespace object from pairs of name and getter. If several entries have the same name, the last one
 * wins.
 */
function makeNamespace(entries: readonly Entry[], prototype: object | null): Members {
  const getters = new Map(entries);
  const namespace = Object.create(prototype, { [Symbol.toStringTag]: { value: "Module" } });
  for (const name of [...getters.keys()].sort())
    Object.defineProperty(namespace, name, { enumerable: true, get: getters.get(name)! });
  return namespace;
}

/** Returns the value that `require` gives for an ES module that has been evaluated. */
export function requiredOf(record: EsRecord): unknown {
  const { names } = tableOf(record);
  if (names.has("module.exports")) return (namespaceOf(record) as Members)["module.exports"];
  if (!names.has("default") || names.has("__esModule")) return namespaceOf(record);
  return makeNamespace([...entriesOf(record), ["__esModule", () => true]], null);
}

/**
 * Returns the exports of an ES module for observation from outside the program. Reading an uninitialized variable gives
 * undefined instead of throwing.
 */
export function observedExportsOf(record: EsRecord): object {
  const tolerant = (read: Getter) => () => {
    try {
      return read();
    } catch {
      return undefined;
    }
  };
  return makeNamespace(
    entriesOf(record).map(([name, read]) => [name, tolerant(read)]),
    null,
  );
}

/**
 * Finds all modules that `top` imports, directly or indirectly, and binds their imports to exports. No module is
 * evaluated yet.
 */
export function link(top: ModuleRecord): void {
  if (top.shape === null || top.state !== "new") return;
  const records = new Set([top]);
  for (const record of records) {
    record.dependencies = record.shape.requests.map((request, i) => record.source.find(request, i));
    for (const one of record.dependencies) if (one.shape !== null && one.state === "new") records.add(one);
  }
  for (const record of records) {
    if (record.shape.isAsync) continue;
    record.steps = record.source.call(new Handle(record)) as Generator;
    record.steps.next();
  }
  for (const record of records) record.steps?.next();
  for (const record of records) record.state = "linked";
}

/**
 * The object that a compiled ES module receives as `$$module`. Through it, the module registers its exports, and
 * obtains its imports and `import.meta`.
 */
class Handle {
  readonly #record: EsRecord;
  #meta: object | undefined;
  constructor(record: EsRecord) {
    this.#record = record;
  }
  give(getters: readonly Getter[]): void {
    this.#record.getters = getters;
  }
  take(request: number, name: string | null): Getter {
    return getterOf(this.#record, request, name);
  }
  nameDefault(fn: Callback): void {
    Object.defineProperty(fn, "name", { value: "default" });
  }
  /** The module's `import.meta`, which is created on first use. */
  get $(): object {
    this.#meta ??= this.#record.source.meta();
    return this.#meta;
  }
}

/** Whether a linked module, or one that it imports, has top-level `await`. */
export function isAsync(top: EsRecord): boolean {
  const records = new Set([top]);
  for (const record of records) {
    if (record.shape.isAsync) return true;
    for (const one of record.dependencies) if (one.shape !== null) records.add(one);
  }
  return false;
}

/**
 * Evaluates a linked module after the modules that it imports, unless its evaluation has already started. Returns a
 * promise if a top-level `await` is pending.
 */
export function evaluate(record: ModuleRecord): Promise<void> | undefined {
  if (record.shape === null) {
    if (!record.isLoaded) record.exports = record.load() as Members;
    record.isLoaded = true;
    return undefined;
  }
  if (record.state === "failed") throw record.error;
  if (record.state === "started") return record.pending;
  record.state = "started";
  try {
    const waits: Promise<void>[] = [];
    for (const dependency of record.dependencies) {
      const pending = evaluate(dependency);
      if (pending !== undefined) waits.push(pending);
    }
    if (waits.length === 0 && record.steps !== null) record.steps.next();
    else record.pending = finish(record, waits);
  } catch (error) {
    Object.assign(record, { state: "failed", error });
    throw error;
  }
  return record.pending;
}

async function finish(record: EsRecord, waits: readonly Promise<void>[]): Promise<void> {
  if (waits.length > 0) await Promise.all(waits);
  await (record.steps?.next() ?? record.source.call(new Handle(record)));
  record.pending = undefined;
}
