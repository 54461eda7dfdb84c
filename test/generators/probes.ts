/**
 * Finds the operations whose mistakes show only for particular operands, and inserts a probe at each. Line and branch
 * coverage cannot tell `some` from `every` if all lists have one element, or `<` from `<=` if no operands are equal.
 */
import { applyInsertions, type Insertion } from "../../src/instrumentation/insertions.ts";
import { childrenOf, FUNCTIONS, LOOPS, parseSyntax, type SyntaxNode } from "../../src/instrumentation/syntax.ts";

/** The global array through which instrumented code reaches its probes. */
export const PROBES_GLOBAL = "$seatrialProbes";

const SEARCHES = ["some", "every", "find", "findLast", "findIndex", "findLastIndex"];
const SORTS = ["sort", "toSorted"];
const COMPARISONS = ["<", "<=", ">", ">="];
const NAME_LENGTH_MAX = 90;

type Predicate = (element: unknown, index: number, list: readonly unknown[]) => unknown;

const byText = (a: unknown, b: unknown) => Number(String(a) > String(b)) - Number(String(a) < String(b));

/** Observes the operands of one operation. Each method returns an equivalent of its argument. */
export class Probe {
  /** The file and the code of the operation. It has no line number, so that other edits do not change it. */
  readonly name: string;
  isReached = false;
  /** Whether the operation has met elements that differ, or its boundary. */
  isExercised = false;
  readonly #lefts: number[] = [];

  constructor(name: string) {
    this.name = name;
  }

  /** A search needs a list with an element that matches and one that does not. The predicate must be pure. */
  search(matches: Predicate): Predicate {
    this.#note(false);
    if (this.isExercised) return matches;
    return (element, index, list) => {
      this.#note(list.some(matches) && !list.every(matches));
      return matches(element, index, list);
    };
  }

  /** A loop that can end early is a search too. It must pass one element, and end at a later one. */
  loop(elements: Iterable<unknown>): Iterable<unknown> {
    return this.isExercised ? elements : this.#iterate(elements);
  }

  sort(compare = byText): typeof byText {
    this.#note(false);
    return (a, b) => {
      const order = compare(a, b);
      this.#note(order !== 0);
      return order;
    };
  }

  extreme(...values: readonly number[]): readonly number[] {
    this.#note(values.some((value) => value !== values[0]));
    return values;
  }

  left(value: number): number {
    this.#lefts.push(value);
    return value;
  }

  right(value: number): number {
    const left = this.#lefts.pop()!;
    // Unlike `===`, this also compares a number with a bigint.
    this.#note(left <= value && left >= value);
    return value;
  }

  *#iterate(elements: Iterable<unknown>): Iterable<unknown> {
    let passed = 0;
    let isComplete = false;
    try {
      for (const element of elements) {
        yield element;
        passed++;
      }
      isComplete = true;
    } finally {
      this.#note(!isComplete && passed > 0);
    }
  }

  #note(isExercised: boolean): void {
    this.isReached = true;
    this.isExercised ||= isExercised;
  }
}

/** Returns a TypeScript source with probes, and appends those to `probes`. */
export function withProbes(path: string, source: string, probes: Probe[]): string {
  const insertions: Insertion[] = [];
  const visit = (node: SyntaxNode): void => {
    const operands = operandsOf(node);
    const probe = `${PROBES_GLOBAL}[${probes.length}]`;
    if (operands.length > 0) probes.push(new Probe(`${path}: ${nameOf(node, source)}`));
    for (const [method, start, end] of operands) {
      const call = `${method === "extreme" ? "..." : " "}${probe}.${method}(`;
      if (start === end) insertions.push({ offset: start, text: `${call})` });
      else insertions.push({ offset: start, text: call }, { offset: end, text: ")", isClosing: true });
    }
    childrenOf(node).forEach(visit);
  };
  visit(
    parseSyntax(source, { sourceType: "module", plugins: ["typescript"], createParenthesizedExpressions: true })
      .program,
  );
  return applyInsertions(source, insertions).code;
}

function nameOf(node: SyntaxNode, source: string): string {
  const isOnCall = node.callee?.object.type === "CallExpression";
  const code = source.slice(isOnCall ? node.callee.object.end : node.start, node.end);
  return code.replace(/\s+/g, " ").slice(0, NAME_LENGTH_MAX).trim();
}

/** Returns the parts of a node that a probe must see, each with the method that takes it. */
function operandsOf(node: SyntaxNode): readonly (readonly [method: keyof Probe, start: number, end: number])[] {
  const { type, left, right, callee, operator = "" } = node as SyntaxNode & { readonly operator?: string };
  if (COMPARISONS.includes(operator))
    return [
      ["left", left.start, left.end],
      ["right", right.start, right.end],
    ];
  if (type === "ForOfStatement") return endsLoop(node.body) ? [["loop", right.start, right.end]] : [];
  if (!type.endsWith("CallExpression")) return [];
  const method = callee.property?.name ?? "";
  const range = [node.arguments[0]?.start ?? node.end - 1, node.arguments.at(-1)?.end ?? node.end - 1] as const;
  if (SEARCHES.includes(method)) return [["search", ...range]];
  if (SORTS.includes(method)) return [["sort", ...range]];
  return callee.object?.name === "Math" && (method === "min" || method === "max") ? [["extreme", ...range]] : [];
}

/** Whether a part of a loop's body has a statement that leaves the loop. */
function endsLoop(node: SyntaxNode, isNested = false): boolean {
  if (node.type === "ReturnStatement" || (node.type === "BreakStatement" && !isNested)) return true;
  const takesBreaks = isNested || LOOPS.has(node.type) || node.type === "SwitchStatement";
  return !FUNCTIONS.has(node.type) && childrenOf(node).some((child) => endsLoop(child, takesBreaks));
}
