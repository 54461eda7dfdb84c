/**
 * The operators of CEL, and `size` (cel-go common/stdlib). Short-circuiting operators are evaluated by the interpreter
 * itself.
 */
import { type Cost, type Overload, overload, reading } from "../language/functions.ts";
import { isSameType } from "../language/types.ts";
import {
  type BuiltMap,
  checkedInt,
  compare,
  concatenated,
  Duration,
  equals,
  fail,
  type List,
  type MapValue,
  NO_OVERLOAD,
  shown,
  sizeOf,
  Timestamp,
  Uint,
  type Value,
} from "../language/values.ts";
import { bySizes, ofOverload, sumOf } from "./costs.ts";

/** The types whose values have an order. */
export const ORDERED: readonly string[] = "int uint double bool duration timestamp string bytes".split(" ");
const NUMBERS = ORDERED.slice(0, 3);

/** Declares a function that the interpreter runs itself. */
export const interpreted = (signature: string): Overload => overload(signature, () => fail(NO_OVERLOAD));

const COMPARING = ofOverload(bySizes((one, other) => reading(Math.min(one, other))));

/**
 * The estimated CEL cost of `==` for each type of Kubernetes' libraries, such as IP addresses and quantities, for which
 * that cost does not depend on size.
 */
const EQUALITY_COSTS: ReadonlyMap<string, number> = new Map([
  ["net.IP", 1],
  ["net.CIDR", 1],
  ["kubernetes.Quantity", 1],
  ["kubernetes.Semver", 1],
  ["kubernetes.NamedFormat", 7],
]);

const EQUALITY: Cost = {
  ...COMPARING,
  estimate(args) {
    const { type } = args[0]!;
    const other = args[1]!;
    if (!isSameType(type, other.type)) return COMPARING.estimate(args);
    if (type.name === "kubernetes.URL") return { cost: other.size.max >= 2 ** 64 ? 1 : reading(other.size.max) };
    const cost = EQUALITY_COSTS.get(type.name);
    return cost === undefined ? COMPARING.estimate(args) : { cost };
  },
};

const RELATIONS: Readonly<Record<string, (order: number) => boolean>> = {
  "<": (order) => order < 0,
  "<=": (order) => order <= 0,
  ">": (order) => order > 0,
  ">=": (order) => order >= 0,
};

function relations(): Overload[] {
  const pairs = ORDERED.flatMap((left) => (NUMBERS.includes(left) ? NUMBERS : [left]).map((right) => [left, right]));
  return Object.entries(RELATIONS).flatMap(([operator, holds]) =>
    pairs.map(([left, right]) =>
      overload(
        `'_${operator}_'(${left}, ${right}): bool`,
        (one: Value, other: Value) => holds(compare(one, other)),
        left === "string" || left === "bytes" ? COMPARING : undefined,
      ),
    ),
  );
}

const WHOLE: Readonly<Record<string, (one: bigint, other: bigint) => bigint>> = {
  "+": (one, other) => one + other,
  "-": (one, other) => one - other,
  "*": (one, other) => one * other,
  "/": (one, other) => (other === 0n ? fail("division by zero") : one / other),
  "%": (one, other) => (other === 0n ? fail("modulus by zero") : one % other),
};

function arithmetic(): Overload[] {
  const joining = ofOverload(bySizes((one, other) => reading(one + other), sumOf));
  const later = (time: Timestamp, ns: bigint) => new Timestamp(time.ns + ns, time.offsetSeconds);
  return [
    ...Object.entries(WHOLE).flatMap(([operator, apply]) => [
      overload(`'_${operator}_'(int, int): int`, (a: bigint, b: bigint) => checkedInt(apply(a, b))),
      overload(`'_${operator}_'(uint, uint): uint`, (a: Uint, b: Uint) => new Uint(apply(a.value, b.value))),
    ]),
    overload("'_+_'(double, double): double", (a: number, b: number) => a + b),
    overload("'_-_'(double, double): double", (a: number, b: number) => a - b),
    overload("'_*_'(double, double): double", (a: number, b: number) => a * b),
    overload("'_/_'(double, double): double", (a: number, b: number) => a / b),
    overload("'-_'(double): double", (a: number) => -a),
    overload("'-_'(int): int", (a: bigint) => checkedInt(-a)),
    overload("'_+_'(string, string): string", (a: string, b: string) => a + b, joining),
    overload("'_+_'(bytes, bytes): bytes", (a: Uint8Array, b: Uint8Array) => Uint8Array.from([...a, ...b]), joining),
    overload(
      "'_+_'(list(A), list(A)): list(A)",
      concatenated,
      bySizes(() => 1, sumOf),
    ),
    overload("'_+_'(duration, duration): duration", (a: Duration, b: Duration) => new Duration(a.ns + b.ns)),
    overload("'_+_'(duration, timestamp): timestamp", (a: Duration, b: Timestamp) => later(b, a.ns)),
    overload("'_+_'(timestamp, duration): timestamp", (a: Timestamp, b: Duration) => later(a, b.ns)),
    overload("'_-_'(duration, duration): duration", (a: Duration, b: Duration) => new Duration(a.ns - b.ns)),
    overload("'_-_'(timestamp, duration): timestamp", (a: Timestamp, b: Duration) => later(a, -b.ns)),
    overload("'_-_'(timestamp, timestamp): duration", (a: Timestamp, b: Timestamp) => new Duration(a.ns - b.ns)),
  ];
}

export function contains(list: List, wanted: Value): boolean {
  return list.some((element) => equals(element, wanted));
}

/**
 * Inserts an entry into a macro's accumulator map, and fails if the key exists. Mutating the map is safe because
 * nothing else can see it yet.
 */
function insert(map: BuiltMap, key: Value, value: Value): BuiltMap {
  if (map.get(key) !== undefined) fail(`insert failed: key ${shown(key)} already exists`);
  map.set(key, value);
  return map;
}

export function operators(): Overload[] {
  const size = (value: Value) => BigInt(sizeOf(value));
  return [
    ...relations(),
    ...arithmetic(),
    overload("'_==_'(A, A): bool", equals, EQUALITY),
    overload("'_!=_'(A, A): bool", (one: Value, other: Value) => !equals(one, other), COMPARING),
    overload("'!_'(bool): bool", (value: boolean) => !value),
    interpreted("'_?_:_'(bool, A, A): A"),
    interpreted("@not_strictly_false(bool): bool"),
    interpreted("'_[_]'(list(A), int): A"),
    interpreted("'_[_]'(map(A, B), A): B"),
    overload(
      "@in(A, list(A)): bool",
      (wanted: Value, list: List) => contains(list, wanted),
      ofOverload(bySizes((_, list) => list)),
    ),
    overload("@in(A, map(A, B)): bool", (key: Value, map: MapValue) => map.get(key) !== undefined),
    ...["string", "bytes", "list(A)", "map(A, B)"].flatMap((type) => [
      overload(`size(${type}): int`, size),
      overload(`${type}.size(): int`, size),
    ]),
    overload("'cel.@mapInsert'(map(K, V), K, V): map(K, V)", insert),
    overload("'cel.@mapInsert'(map(K, V), map(K, V)): map(K, V)", (map: BuiltMap, more: MapValue) =>
      more.keys().reduce<BuiltMap>((all, key) => insert(all, key, more.get(key) ?? null), map),
    ),
  ];
}
