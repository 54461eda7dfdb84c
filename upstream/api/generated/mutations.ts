/** Random changes of objects. They follow Kubernetes' types, and know nothing of what the models check. */

import { isObject } from "../../../models/kernel/index.ts";
import { basic, type FieldType, structNamed, structOfKind } from "../../../models/machinery/types/index.ts";
import { EXAMPLES, type Loose } from "./examples.ts";

/** Gives a random number below the bound. */
export type Draw = (bound: number) => number;

export const pick = <T>(draw: Draw, all: readonly T[]): T => all[draw(all.length)]!;

/** A value for a place in an object. Undefined removes what is there. */
export interface Edit {
  readonly path: readonly (string | number)[];
  readonly value: unknown;
}

const split = (words: string) => words.split(" ");

const TEXTS = [
  "",
  "",
  "a",
  "b",
  "web",
  "a b",
  "a".repeat(64),
  "a".repeat(254),
  "ü",
  ...split("A a.b a_b -a 1 * /a ../a example.com/a 10.2.0.1 10.2.0.0/16 2001:db8::1 None 50%"),
];
const NUMBERS = [0, 0, 1, 1, 2, 3, 10, 100, 600, 8080, -1, 65_536, 2 ** 31 - 1];

const BASIC: Readonly<Record<string, readonly unknown[]>> = {
  string: TEXTS,
  bool: [true, false],
  int32: NUMBERS,
  int64: [...NUMBERS, 2 ** 32],
  float64: [0, 1, 0.5, -1],
  bytes: ["", "YQ==", "AAEC", "a"],
  Time: ["2020-01-02T03:04:05Z", "2021-01-02T05:04:05+02:00", "2020-01-02T03:04:05.678Z", "2020-01-02"],
  MicroTime: ["2020-01-02T03:04:05.000006Z", "2021-01-02T05:04:05.100000+02:00", "2020-01-02T03:04:05Z"],
  Duration: ["90s", "1h", "1"],
  Quantity: [...split("0 1 2 100m 0.5 1500m 0.0001 1e3 1000 1024Mi 1.5Gi 2G -1 1x"), 1, 0.1],
  IntOrString: [0, 1, 80, -1, 65_536, ...split("http 0% 25% 100% 101% 1 A")],
  any: [{}, { a: 1 }, [], ["a"], "a", "", 0, 1, 1.5, -1, true, false],
};

const KEYS = split("a b app example.com/a cpu memory storage pods hugepages-2Mi example.com/gpu A_b -a a/b/c");

/** Values of Kubernetes' enumerations, by the ends of the names of fields. */
const WORDS: Readonly<Record<string, string>> = {
  type: "ClusterIP NodePort LoadBalancer ExternalName Recreate RollingUpdate OnDelete Localhost Unconfined Opaque Warning Pod Exempt Reject Percent Value External Complete Failed Denied string object array",
  policy:
    "Always Never OnFailure IfNotPresent Default None Local Cluster Retain Delete Parallel Forbid Replace Ignore Fail Honor File Exact Min SingleStack PreferDualStack RequireDualStack AlwaysAllow Failed",
  mode: "Block Filesystem Indexed NonIndexed Immediate WaitForFirstConsumer All ExactCount Proxy",
  modes: "ReadWriteOnce ReadOnlyMany ReadWriteOncePod Persistent Ephemeral",
  operator: "In NotIn Exists DoesNotExist Gt Equal",
  effect: "NoSchedule PreferNoSchedule NoExecute",
  protocol: "TCP UDP SCTP",
  status: "True False Unknown",
  phase: "Pending Failed Terminating Released Lost",
  scope: "Cluster Namespace Namespaced",
  families: "IPv4 IPv6",
  finalizers: "example.com/hold orphan foregroundDeletion kubernetes",
};

/** What the examples have in fields of each name. */
const SEEN = new Map<string, unknown[]>();

function collect(name: string, value: unknown): void {
  SEEN.set(name, [...(SEEN.get(name) ?? []), value]);
  if (Array.isArray(value)) for (const element of value) collect(`${name}[]`, element);
  else if (isObject(value)) for (const [key, part] of Object.entries(value)) collect(key, part);
}
for (const example of EXAMPLES) collect("", example);

const ANY = basic("any")!;

function fits(type: FieldType, value: unknown): boolean {
  if (type.kind === "basic") return type.accepts(value);
  if (type.kind === "list") return Array.isArray(value) && value.every((element) => fits(type.of, element));
  if (!isObject(value)) return false;
  return Object.entries(value).every(([key, part]) => {
    const inner = type.kind === "map" ? type.of : type.of.fields.get(key)?.type;
    return inner !== undefined && fits(inner, part);
  });
}

function valueFor(draw: Draw, type: FieldType, name: string, depth: number): unknown {
  const seen = (SEEN.get(name) ?? []).filter((value) => fits(type, value));
  if (seen.length > 0 && draw(2) === 0) return pick(draw, seen);
  if (type.kind === "basic") {
    const words = Object.entries(WORDS).find(([end]) => name.toLowerCase().replace("[]", "").endsWith(end))?.[1];
    return pick(draw, type.name === "string" && words !== undefined && draw(4) > 0 ? split(words) : BASIC[type.name]!);
  }
  const some = Array.from({ length: depth > 3 ? 0 : pick(draw, [0, 1, 1, 1, 2]) });
  if (type.kind === "list") return some.map(() => valueFor(draw, type.of, `${name}[]`, depth + 1));
  if (type.kind === "map")
    return Object.fromEntries(some.map(() => [pick(draw, KEYS), valueFor(draw, type.of, "", depth + 1)]));
  const all = [...type.of.fields.values()];
  const chosen = all.filter(({ isRequired }) => (isRequired ? draw(8) > 0 : depth < 3 && draw(all.length) === 0));
  return Object.fromEntries(chosen.map((field) => [field.name, valueFor(draw, field.type, field.name, depth + 1)]));
}

/** The parts that a value has or could have. */
function partsOf(draw: Draw, type: FieldType, value: Loose): readonly (readonly [string | number, FieldType])[] {
  const inner = type.kind === "list" || type.kind === "map" ? type.of : ANY;
  if (Array.isArray(value)) return [...value.keys(), value.length].map((i) => [i, inner]);
  if (!isObject(value)) return [];
  if (type.kind === "struct") return [...type.of.fields].map(([name, field]) => [name, field.type]);
  return [...Object.keys(value), pick(draw, KEYS)].map((key) => [key, inner]);
}

function editIn(draw: Draw, type: FieldType, value: Loose, path: Edit["path"]): Edit {
  const parts = partsOf(draw, type, value);
  if (parts.length > 0 && draw(12) > 0) {
    const present = parts.filter(([key]) => value[key] !== undefined);
    const [key, inner] = pick(draw, present.length > 0 && draw(5) < 3 ? present : parts);
    return editIn(draw, inner, value[key], [...path, key]);
  }
  const odd = draw(40);
  if (odd === 0) return { path, value: null };
  if (odd === 1) return { path, value: pick(draw, BASIC["any"]!) };
  if (odd === 2 && isObject(value)) return { path: [...path, "unknown"], value: 1 };
  if (odd < 10 && value !== undefined) return { path, value: undefined };
  const name = `${path.findLast((key) => typeof key === "string")}${typeof path.at(-1) === "number" ? "[]" : ""}`;
  return { path, value: valueFor(draw, type, name, 0) };
}

const METADATA: FieldType = { kind: "struct", of: structNamed("meta.v1.ObjectMeta") };

/** A change below the top of an object; mostly in `field`, if one is given. */
export function editOf(draw: Draw, object: Loose, field?: string): Edit {
  if (draw(8) === 0) return editIn(draw, METADATA, object.metadata, ["metadata"]);
  const fields = structOfKind(object.apiVersion, object.kind)?.fields;
  const own = [...(fields?.keys() ?? Object.keys(object))].filter(
    (name) => !["apiVersion", "kind", "metadata"].includes(name),
  );
  const likely = field === undefined ? own.filter((name) => name !== "status") : [field];
  const name = pick(draw, likely.length > 0 && draw(10) > 0 ? likely : own);
  return editIn(draw, fields?.get(name)?.type ?? ANY, object[name], [name]);
}

export function edited(value: Loose, { path: [key, ...path], value: part }: Edit): Loose {
  if (key === undefined) return part;
  if (typeof key === "string")
    return { ...(isObject(value) ? value : {}), [key]: edited(value?.[key], { path, value: part }) };
  const list = Array.isArray(value) ? value : [];
  const element = edited(list[key], { path, value: part });
  return list.toSpliced(key, 1, ...(element === undefined ? [] : [element]));
}
