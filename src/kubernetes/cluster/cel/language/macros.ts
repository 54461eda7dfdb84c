/** The macros of Kubernetes' environment (cel-go parser/macro.go, cel/library.go, ext/comprehensions.go, ext/lists.go). */
import { type Call, type Comprehension, type Expr, Issue } from "./syntax.ts";
import type { Value } from "./values.ts";

/** The variable in which a loop collects its result. No expression can name it. */
export const ACCUMULATOR = "@result";
const SORTED = "@sorted";

/**
 * The expansion of a call, or the call itself if it is no macro. Throws an Issue at a wrong argument.
 *
 * @param hasBind whether `cel.bind` is a macro (ext/bindings.go)
 */
export function expanded(written: Call, hasBind: boolean): Expr {
  const { name, isMember, args, at } = written;
  if (!isMember) return name === "has" && args.length === 1 ? presenceTest(args[0]!, at) : written;
  const [range, ...rest] = args as [Expr, ...Expr[]];
  const literal = (value: Value): Expr => ({ kind: "literal", value, at });
  const ident = (name: string): Expr => ({ kind: "ident", name, at });
  const call = (name: string, ...args: Expr[]): Call => ({ kind: "call", name, isMember: false, args, at });
  const member = (name: string, ...args: Expr[]): Expr => ({ ...call(name, ...args), isMember: true });
  const list = (...values: Expr[]): Expr => ({
    kind: "list",
    elements: values.map((value) => ({ value, isOptional: false })),
    at,
  });
  const soFar = () => ident(ACCUMULATOR);
  const loop = (count: number, initial: Expr, step: Expr, more: Partial<Comprehension> = {}): Expr => ({
    kind: "comprehension",
    range,
    variables: variablesOf(rest.slice(0, count)),
    accumulator: ACCUMULATOR,
    initial,
    condition: literal(true),
    step,
    result: soFar(),
    at,
    ...more,
  });
  const bind = (name: string, value: Expr, result: Expr) =>
    loop(0, value, ident(name), {
      range: list(),
      variables: ["#unused"],
      accumulator: name,
      condition: literal(false),
      result,
    });
  const last = rest.at(-1)!;
  const appended = (value: Expr) => call("_+_", soFar(), list(value));
  // A filter stands between the variables and the last argument.
  const filtered = (count: number, step: Expr) =>
    rest.length > count + 1 ? call("_?_:_", rest[count]!, step, soFar()) : step;
  const emptyMap: Expr = { kind: "map", entries: [], at };
  const count = rest.length - 1;

  switch (`${name}/${rest.length}`) {
    case "all/2":
    case "all/3":
      return loop(count, literal(true), call("_&&_", soFar(), last), {
        condition: call("@not_strictly_false", soFar()),
      });
    case "exists/2":
    case "exists/3":
      return loop(count, literal(false), call("_||_", soFar(), last), {
        condition: call("@not_strictly_false", call("!_", soFar())),
      });
    case "exists_one/2":
    case "exists_one/3":
    case "existsOne/3":
      return loop(count, literal(0n), call("_?_:_", last, call("_+_", soFar(), literal(1n)), soFar()), {
        result: call("_==_", soFar(), literal(1n)),
      });
    case "map/2":
    case "map/3":
      return loop(1, list(), filtered(1, appended(last)));
    case "filter/2":
      return loop(1, list(), call("_?_:_", last, appended(rest[0]!), soFar()));
    case "transformList/3":
    case "transformList/4":
      return loop(2, list(), filtered(2, appended(last)));
    case "transformMap/3":
    case "transformMap/4":
      return loop(2, emptyMap, filtered(2, call("cel.@mapInsert", soFar(), rest[0]!, last)));
    case "transformMapEntry/3":
    case "transformMapEntry/4":
      return loop(2, emptyMap, filtered(2, call("cel.@mapInsert", soFar(), last)));
    case "optMap/2":
    case "optFlatMap/2": {
      const bound = bind(variablesOf([rest[0]!])[0]!, member("value", range), last);
      const present = name === "optMap" ? call("optional.of", bound) : bound;
      return call("_?_:_", member("hasValue", range), present, call("optional.none"));
    }
    case "bind/3":
      if (!hasBind || range.kind !== "ident" || range.name !== "cel") return written;
      return bind(variablesOf([rest[0]!])[0]!, rest[1]!, last);
    case "sortBy/2": {
      const keys = loop(1, list(), appended(last), { range: ident(SORTED) });
      return bind(SORTED, range, member("@sortByAssociatedKeys", ident(SORTED), keys));
    }
    default:
      return written;
  }
}

function presenceTest(argument: Expr, at: number): Expr {
  if (argument.kind !== "select" || argument.mode === "optional")
    throw new Issue(argument.at, "invalid argument to has() macro");
  return { ...argument, mode: "presence", at };
}

function variablesOf(args: readonly Expr[]): readonly string[] {
  const names: string[] = [];
  for (const argument of args) {
    if (argument.kind !== "ident") throw new Issue(argument.at, "argument must be a simple name");
    if (names.includes(argument.name)) throw new Issue(argument.at, `duplicate variable name: ${argument.name}`);
    if (argument.name === "__result__")
      throw new Issue(argument.at, "iteration variable overwrites accumulator variable");
    names.push(argument.name);
  }
  return names;
}
