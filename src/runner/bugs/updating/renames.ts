/** Finds the variables, types and fields that were renamed between two versions of a project. */
import { dirname, join } from "node:path/posix";
import { type ModuleNames, type Name, namesIn, type Statement } from "./names.ts";

/** Two versions of a project. A file that a version lacks is empty. */
export interface Sources {
  readonly changed: readonly string[];
  before(file: string): string;
  after(file: string): string;
}

/** The occurrences of a name that correspond to each other. */
type Pair = readonly [before: Name, after: Name];

interface ComparedModule {
  readonly before: ModuleNames;
  readonly after: ModuleNames;
  /** The corresponding occurrences, by their earlier text. */
  readonly pairs: ReadonlyMap<string, readonly Pair[]>;
}

/** A name counts as renamed only if its declaration was, and all its remaining uses agree. */
export class Renames {
  readonly sources: Sources;
  readonly #modules = new Map<string, ComparedModule>();

  constructor(sources: Sources) {
    this.sources = sources;
  }

  /** Returns the new name of a variable that the earlier version of a file declares itself. */
  ofVariable(file: string, { text, declaredAt }: Name): string | undefined {
    const uses = this.#pairs(file, text).filter(([before]) => before.declaredAt === declaredAt);
    const renamed = uses.find(([before]) => before.start === declaredAt)?.[1];
    return renamed && uses.every(([, after]) => after.declaredAt === renamed.start) ? renamed.text : undefined;
  }

  /** Returns the new name of a field, if a file now uses that name throughout. */
  ofField(file: string, text: string): string | undefined {
    if (this.#module(file).after.names.some((name) => name.kind !== "variable" && name.text === text)) return undefined;
    const uses = this.#pairs(file, text).filter(([{ kind }]) => kind !== "variable");
    const [renamed, other] = new Set(uses.map(([, after]) => after.text));
    if (renamed === undefined || other !== undefined) return undefined;
    const declares = (one: string) =>
      this.#pairs(one, text).some(([, now]) => now.kind === "key" && now.text === renamed);
    return this.sources.changed.some((one) => /\.[cm]?[jt]s$/.test(one) && declares(one)) ? renamed : undefined;
  }

  /** Returns the new name of what a file imports from a module of the project, which may only re-export it. */
  ofImport(importer: string, specifier: string, text: string, seen = new Set<string>()): string | undefined {
    const path = join(dirname(importer), specifier);
    const spellings = specifier.startsWith(".") ? [path, `${path.replace(/\.js$/, "")}.ts`, `${path}.js`] : [];
    const file = spellings.find((one) => this.sources.before(one) !== "");
    if (file === undefined || seen.has(file)) return undefined;
    seen.add(file);
    const { statements, names } = this.#module(file).before;
    for (const { node, declares } of statements) {
      const isPassedOn =
        node.type === "ExportAllDeclaration" || node.specifiers?.some((one) => one.exported?.name === text);
      const found = node.source && isPassedOn && this.ofImport(file, String(node.source.value), text, seen);
      if (found) return found;
      if (declares.includes(text) && node.type === "ExportNamedDeclaration")
        return this.ofVariable(file, names.find((name) => name.text === text && name.start >= node.start)!);
    }
    return undefined;
  }

  #pairs(file: string, text: string): readonly Pair[] {
    return this.#module(file).pairs.get(text) ?? [];
  }

  #module(file: string): ComparedModule {
    return this.#modules.getOrInsertComputed(file, () => {
      const before = readable(this.sources.before(file));
      const after = readable(this.sources.after(file));
      const pairs = before.statements.flatMap((one) => align(one.items, successorOf(one, before, after)?.items ?? []));
      return { before, after, pairs: Map.groupBy(pairs, ([{ text }]) => text) };
    });
  }
}

/** A file that cannot be parsed shows no renames. */
export function readable(source: string): ModuleNames {
  try {
    return namesIn(source);
  } catch {
    return { statements: [], names: [] };
  }
}

/** Returns the only statement that declares the same names, or else the only new one that differs just in names. */
export function successorOf(statement: Statement, before: ModuleNames, after: ModuleNames): Statement | undefined {
  if (statement.node.source) return undefined;
  const namesakes = ({ statements }: ModuleNames, { declares }: Statement) =>
    statements.filter((other) => !other.node.source && other.declares.join() === declares.join());
  const same = namesakes(after, statement);
  if (same.length === 1) return same[0];
  const candidates = same.length > 0 ? same : after.statements.filter((one) => namesakes(before, one).length === 0);
  const alike = candidates.filter((one) => haveSameShape(one.items, statement.items));
  return alike.length === 1 ? alike[0] : undefined;
}

type Items = Statement["items"];

function haveSameShape(one: Items, other: Items): boolean {
  return one.length === other.length && one.every((item, i) => likeness(item, other[i]!) > 0);
}

function likeness(one: Name | string, other: Name | string): number {
  if (typeof one === "string" || typeof other === "string") return one === other ? 2 : 0;
  return one.kind !== other.kind ? 0 : one.text === other.text ? 3 : 1;
}

/** Pairs the names of two statements by the alignment with the greatest likeness (Needleman-Wunsch). */
function align(before: Items, after: Items): readonly Pair[] {
  const pairOf = (i: number, j: number) => (typeof before[i] === "string" ? [] : [[before[i], after[j]] as Pair]);
  if (haveSameShape(before, after)) return before.flatMap((_, i) => pairOf(i, i));
  const best = Array.from({ length: before.length + 1 }, () => new Uint32Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--)
    for (let j = after.length - 1; j >= 0; j--)
      best[i]![j] = Math.max(
        best[i + 1]![j + 1]! + likeness(before[i]!, after[j]!),
        best[i + 1]![j]!,
        best[i]![j + 1]!,
      );
  const pairs: Pair[] = [];
  let i = 0;
  let j = 0;
  while (i < before.length && j < after.length)
    if (best[i]![j] === best[i + 1]![j]) i++;
    else if (best[i]![j] === best[i]![j + 1]) j++;
    else pairs.push(...pairOf(i++, j++));
  return pairs;
}
