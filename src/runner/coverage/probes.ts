import type { FileCoverage } from "../../engine/harness/results/code-coverage.ts";
import type { Insertion } from "../../instrumentation/insertions.ts";
import {
  atBodyStart,
  childrenOf,
  FUNCTIONS,
  LOOPS,
  lastNameOf,
  lineOf,
  STATEMENT_LISTS,
  type SyntaxNode,
} from "../../instrumentation/syntax.ts";

/** The counted lines, branches and functions of a file, with a counter index in place of each hit count. */
export type Layout = Pick<FileCoverage, "lines" | "branches" | "functions" | "statements">;

/** A part of a source, from the offset `start` up to but not including `end`. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Probes {
  readonly layout: Layout;
  readonly counters: number;
  /** The texts to insert into the source. At the same offset, the construct that was opened last is closed first. */
  readonly insertions: readonly Insertion[];
  /**
   * The source regions and their counters. Code runs only after the counter of the smallest region around it has been
   * incremented.
   */
  readonly regions: readonly (Span & { readonly counter: number })[];
  /** The condition of each `if` and `?:`, with the counters of its two branches. */
  readonly conditions: readonly CountedSpan[];
  /**
   * Further spans whose hits are the sum of some counters: the head of a function, the rest of a block after a
   * statement, and the like. Compilers map code to such places, and other coverage tools ask for their hits.
   */
  readonly surroundings: readonly CountedSpan[];
}

type CountedSpan = Span & { readonly counters: readonly number[] };

export interface ProbeOptions {
  /** The source text of the expression that evaluates to the counter array. */
  readonly counters: string;
  /** A cheaper expression for that array, which is valid once `counters` has been evaluated. */
  readonly knownCounters: string;
  /** Whether code outside functions is counted. */
  readonly countsModuleLevel: boolean;
  /** Whether a statement that is not the first on its line, and a part after `?.` or `??=`, get a counter too. */
  readonly countsEachStatement: boolean;
  /** The lines that are excluded from coverage. Nothing that starts on them is counted. */
  readonly ignoredLines: ReadonlySet<number>;
}

/**
 * Decides where to insert coverage counters into a program.
 *
 * A line gets the hits of the first statement that starts on it. Istanbul takes the maximum over all its statements,
 * but the maxima of shards cannot be added up.
 */
export function placeProbes(program: SyntaxNode, options: ProbeOptions): Probes {
  return new ProbePlacer(options).place(program);
}

/** Returns the smallest of the spans that contain a part of the source. */
export function smallestAround<T extends Span>({ start, end }: Span, spans: readonly T[]): T | undefined {
  const lengthOf = (span: Span) => span.end - span.start;
  const around = spans.filter((span) => span.start <= start && end <= span.end);
  return around.sort((a, b) => lengthOf(a) - lengthOf(b))[0];
}

/** Returns the part of a call after the function, which an optional call may skip. */
export function argumentsOf({ callee, end }: SyntaxNode): Span {
  return { start: callee.end, end };
}

export function isLogicalAssignment({ operator }: SyntaxNode): boolean {
  return operator === "??=" || operator === "&&=" || operator === "||=";
}

/** The array methods that call their callback synchronously, before they return. */
const ITERATORS = new Set("every filter find flatMap forEach from map reduce some sort toSorted".split(" "));

class ProbePlacer {
  readonly #options: ProbeOptions;
  readonly #insertions: Insertion[] = [];
  readonly #lines = new Map<number, number>();
  readonly #statements: [number, number][] = [];
  readonly #branches: [number, number[]][] = [];
  readonly #functions: [number, string, number][] = [];
  readonly #regions: Probes["regions"][number][] = [];
  readonly #conditions: CountedSpan[] = [];
  readonly #surroundings: CountedSpan[] = [];
  #counters = 0;
  #isCounting: boolean;
  /** The expression for the counter array at the node that is being visited. */
  #array: string;

  constructor(options: ProbeOptions) {
    this.#options = options;
    this.#isCounting = options.countsModuleLevel;
    this.#array = options.counters;
  }

  place(program: SyntaxNode): Probes {
    this.#visit(program, program);
    const byFirst = (a: readonly [number, ...unknown[]], b: readonly [number, ...unknown[]]) => a[0] - b[0];
    return {
      layout: {
        lines: [...this.#lines].sort(byFirst),
        branches: this.#branches.sort(byFirst),
        functions: this.#functions.sort(byFirst),
        ...(this.#statements.length > 0 && { statements: this.#statements }),
      },
      counters: this.#counters,
      insertions: this.#insertions,
      regions: this.#regions,
      conditions: this.#conditions,
      surroundings: this.#surroundings,
    };
  }

  #visit(node: SyntaxNode, parent: SyntaxNode): void {
    if (node.declare === true || node.type === "TSEnumDeclaration" || isModuleRequest(node)) return;
    if (FUNCTIONS.has(node.type)) this.#visitFunction(node, parent);
    else if (node.type === "IfStatement") this.#visitIf(node);
    else if (node.type === "SwitchStatement") this.#visitSwitch(node);
    else if (node.type === "ConditionalExpression") this.#visitConditional(node);
    else if (node.type === "LogicalExpression") this.#visitArms(node, operandsOf(node));
    else if (node.type === "AssignmentPattern" && !isAnonymous(node.right)) {
      this.#visit(node.left, node);
      this.#visitArms(node, [node.right]);
    } else if (node.type === "OptionalCallExpression") this.#visitOptionalCall(node);
    else for (const child of childrenOf(node)) this.#visitChild(child, node);
  }

  #visitChild(child: SyntaxNode, parent: SyntaxNode): void {
    if (STATEMENT_LISTS.has(parent.type)) {
      const counter = isExecutable(child) ? this.#covers(child, this.#countStatement(child)) : null;
      this.#surrounds(child.start, parent.end, counter);
      this.#insert(child.start, this.#statementFor(counter));
      this.#visit(child, parent);
    } else if ((LOOPS.has(parent.type) || parent.type === "WithStatement") && child === parent.body)
      this.#visitBody(child, parent, null);
    else if (isField(parent) && child === parent.value && !isAnonymous(child))
      this.#visitExpression(child, parent, this.#surrounds(parent.start, parent.end, this.#countStatement(child)));
    else if (isSkippable(child, parent)) this.#visitExpression(child, parent, this.#countPart(child));
    else this.#visit(child, parent);
  }

  #visitFunction(node: SyntaxNode, parent: SyntaxNode): void {
    for (const child of childrenOf(node)) if (child !== node.body) this.#visit(child, node);
    const [wasCounting, array] = [this.#isCounting, this.#array];
    // A callback that is called at once, as in `TABLE.map(…)`, is counted only if the code around it is.
    this.#isCounting ||= !isCalledAtOnce(node, parent);
    const counter = this.#isCounted(node) ? this.#counters++ : null;
    if (counter !== null) this.#functions.push([lineOf(node), nameOf(node, parent), counter]);
    // A field or a default value that is a function has no counter of its own, so it counts as run once it is called.
    if (isField(parent) || parent.type === "AssignmentPattern")
      this.#surrounds(isField(parent) ? parent.start : node.start, node.end, counter);
    // Compilers make statements of the parameters of a constructor.
    else if (node.type === "ClassMethod") this.#surrounds(node.start, node.end, counter);
    const { body } = node;
    if (body.type === "BlockStatement") {
      this.#insertions.push(atBodyStart(body, this.#statementFor(this.#covers(body, counter))));
      if (counter !== null) this.#array = this.#options.knownCounters;
      this.#visit(body, node);
    } else {
      if (counter !== null && this.#isNewLine(body)) this.#lines.set(lineOf(body), counter);
      this.#visitExpression(body, node, counter);
    }
    this.#isCounting = wasCounting;
    this.#array = array;
  }

  #visitIf(node: SyntaxNode): void {
    const [taken = null, skipped = null] = this.#decides(node.test, this.#countDecision(node, 2));
    // Other tools subtract to get the hits of a missing `else`, so a condition that never ends must not count.
    this.#surrounds(node.start, node.test.end, taken, skipped);
    this.#visit(node.test, node);
    this.#visitBody(node.consequent, node, taken);
    if (node.alternate !== null) this.#visitBody(node.alternate, node, skipped);
    else if (skipped !== null) this.#insert(node.end, `else{${this.#statementFor(skipped)}}`);
  }

  #visitSwitch(node: SyntaxNode): void {
    const arms = this.#countDecision(node, node.cases.length);
    this.#visit(node.discriminant, node);
    for (const [i, arm] of node.cases.entries()) {
      const [first] = childrenOf(arm).filter((child) => child !== arm.test);
      const statements = { start: first?.start ?? arm.end, end: arm.end };
      this.#surrounds(arm.start, arm.end, arms[i] ?? null);
      this.#insert(statements.start, this.#statementFor(this.#covers(statements, arms[i] ?? null)));
      this.#visit(arm, node);
    }
  }

  #visitConditional(node: SyntaxNode): void {
    this.#visit(node.test, node);
    this.#decides(node.test, this.#visitArms(node, [node.consequent, node.alternate!]));
  }

  /** Counts a call after `?.` in its first argument, or else in an empty list of arguments. */
  #visitOptionalCall(node: SyntaxNode): void {
    this.#visit(node.callee, node);
    const counter = this.#covers(argumentsOf(node), this.#countPart(node));
    const [first, ...others] = node.arguments.map((one) => (one.type === "SpreadElement" ? childrenOf(one)[0]! : one));
    if (first !== undefined) this.#visitExpression(first, node, counter);
    else if (counter !== null) this.#insert(node.end - 1, `...(${this.#array}[${counter}]++,[])`);
    for (const other of others) this.#visit(other, node);
  }

  #visitArms(decision: SyntaxNode, arms: readonly SyntaxNode[]): readonly number[] {
    const counters = this.#countDecision(decision, arms.length);
    for (const [i, arm] of arms.entries()) this.#visitExpression(arm, decision, counters[i] ?? null);
    return counters;
  }

  /** Instruments a body that is a single statement without braces, by wrapping it in a block. */
  #visitBody(body: SyntaxNode, parent: SyntaxNode, counter: number | null): void {
    const own = isExecutable(body) ? this.#countStatement(body) : null;
    this.#covers(body, counter ?? own);
    this.#insert(body.start, `{${this.#statementFor(counter)}${this.#statementFor(own)}`);
    this.#visit(body, parent);
    this.#insert(body.end, "}");
  }

  #visitExpression(node: SyntaxNode, parent: SyntaxNode, counter: number | null): void {
    this.#covers(node, counter);
    if (counter !== null) this.#insert(node.start, `(${this.#array}[${counter}]++,`);
    this.#visit(node, parent);
    if (counter !== null) this.#insert(node.end, ")");
  }

  /**
   * Allocates a counter for the line on which a node starts. Returns null if the line already has one, or is not
   * counted.
   */
  #countLine(node: SyntaxNode): number | null {
    if (!this.#isNewLine(node)) return null;
    this.#lines.set(lineOf(node), this.#counters);
    return this.#counters++;
  }

  /** Allocates a counter for a statement. That of the first statement on a line is also the counter of the line. */
  #countStatement(node: SyntaxNode): number | null {
    return this.#countLine(node) ?? this.#countPart(node);
  }

  /** Allocates a counter that belongs to neither a line nor a branch. */
  #countPart(node: SyntaxNode): number | null {
    if (!this.#options.countsEachStatement || !this.#isCounted(node)) return null;
    this.#statements.push([lineOf(node), this.#counters]);
    return this.#counters++;
  }

  /** Allocates a counter for each arm of a decision. Returns an empty list if the decision is not counted. */
  #countDecision(node: SyntaxNode, arms: number): readonly number[] {
    if (!this.#isCounted(node) || arms === 0) return [];
    const counters = Array.from({ length: arms }, () => this.#counters++);
    this.#branches.push([lineOf(node), counters]);
    return counters;
  }

  /** Records the source region that a coverage counter covers, and returns the counter. */
  #covers({ start, end }: Span, counter: number | null): number | null {
    if (counter !== null) this.#regions.push({ start, end, counter });
    return counter;
  }

  /** Records a span whose hits are the sum of some counters, and returns the first of them. */
  #surrounds(start: number, end: number, first: number | null, second: number | null = null): number | null {
    if (first !== null) this.#surroundings.push({ start, end, counters: second === null ? [first] : [first, second] });
    return first;
  }

  /** Records the condition that chooses between the branches with these counters, and returns the counters. */
  #decides({ start, end }: Span, counters: readonly number[]): readonly number[] {
    if (counters.length > 0) this.#conditions.push({ start, end, counters });
    return counters;
  }

  #isNewLine(node: SyntaxNode): boolean {
    return this.#isCounted(node) && !this.#lines.has(lineOf(node));
  }

  #isCounted(node: SyntaxNode): boolean {
    return this.#isCounting && !this.#options.ignoredLines.has(lineOf(node));
  }

  #statementFor(counter: number | null): string {
    return counter === null ? "" : `${this.#array}[${counter}]++;`;
  }

  #insert(offset: number, text: string): void {
    if (text !== "") this.#insertions.push({ offset, text });
  }
}

/** Whether a node is a statement that does something when it is reached. Declarations of functions and types do not. */
function isExecutable(node: SyntaxNode): boolean {
  if (node.declare === true) return false;
  if (node.type === "VariableDeclaration") return node.declarations.some(({ init }) => init !== null);
  if (node.type === "ExportNamedDeclaration") return node.declaration != null && isExecutable(node.declaration);
  if (node.type === "ExportDefaultDeclaration") return !/Declaration$|^TSDeclare/.test(node.declaration!.type);
  return node.type.endsWith("Statement") && node.type !== "BlockStatement" && node.type !== "EmptyStatement";
}

function isField({ type }: SyntaxNode): boolean {
  return type === "ClassProperty" || type === "ClassPrivateProperty";
}

/** Whether a node is a computed key after `?.`, or the value of `??=`, `&&=` or `||=`. */
function isSkippable(node: SyntaxNode, parent: SyntaxNode): boolean {
  if (parent.type === "OptionalMemberExpression") return parent.computed === true && node === parent.property;
  // Only a variable gives its name to an anonymous function.
  return isLogicalAssignment(parent) && node === parent.right && !(parent.left.name && isAnonymous(node));
}

/** Flattens a logical expression into its operands: `a`, `b` and `c` for `a && (b || c)`. */
function operandsOf(node: SyntaxNode): readonly SyntaxNode[] {
  return node.type === "LogicalExpression" ? [...operandsOf(node.left), ...operandsOf(node.right)] : [node];
}

/**
 * Whether a node is a call of `require` or `import`. Its arguments are not instrumented, because the bundler has to
 * recognize them.
 */
function isModuleRequest({ type, callee }: SyntaxNode): boolean {
  return type === "ImportExpression" || (type === "CallExpression" && callee.name === "require");
}

/**
 * Whether a node is an anonymous function or class. Such a value takes the name of its variable, and would lose it if
 * it were wrapped in another expression.
 */
function isAnonymous(node: SyntaxNode): boolean {
  if (/^TS(As|Satisfies|NonNull)Expression$/.test(node.type)) return isAnonymous(node.expression);
  return /^(ArrowFunction|Function|Class)Expression$/.test(node.type) && node.id == null;
}

function isCalledAtOnce(node: SyntaxNode, { type, callee }: SyntaxNode): boolean {
  return type === "CallExpression" && (callee === node || ITERATORS.has(callee.property?.name ?? ""));
}

/** The name of a function, or of the variable or property that it is assigned to. */
export function nameOf(node: SyntaxNode, parent: SyntaxNode): string {
  const isAssigned = parent.init === node || parent.value === node || parent.right === node;
  const target = node.id ?? node.key ?? (isAssigned ? (parent.id ?? parent.key ?? parent.left) : undefined);
  return lastNameOf(target) ?? "(anonymous)";
}
