/**
 * Generates the content of ConfigMaps, and patches of it. There are few keys and values, so that two requests are
 * likely to touch the same ones.
 */

import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { mixture, some, someOf } from "../../draws.ts";

export const LABEL_KEYS = ["tier", "rank", "example.com/team"];
export const LABEL_VALUES = ["a", "b", "", "1", "2", "10", "2x"];
const DATA_KEYS = ["x", "y", "z"];
const FINALIZERS = ["example.com/a", "example.com/b", "example.com/c"];
/**
 * The Namespaces that the `ownerReferences` of generated ConfigMaps point to. They are never deleted, so the garbage
 * collector leaves their dependents alone.
 */
const OWNERS = ["default", "kube-system", "verbs"];

/** A map of up to two of the keys. */
function mapOf<T>(keys: readonly string[], value: Arbitrary<T>): Arbitrary<Record<string, T>> {
  return some(keys, 1).chain((drawn) => fc.record(Object.fromEntries(drawn.map((key) => [key, value]))));
}

const text = fc.constantFrom("a", "b");
const labelValue = fc.constantFrom(...LABEL_VALUES);
const orNull = <T>(value: Arbitrary<T>) => fc.option(value, { freq: 4 });
const uidOf = (name: string) => `uidOf/namespaces//${name}`;

export const labels = mapOf(LABEL_KEYS, labelValue);
export const labelChanges = mapOf(LABEL_KEYS, orNull(labelValue));
const finalizers = some(FINALIZERS, 1, 3);

function owner(name: string): Arbitrary<ManifestSpec> {
  const reference = { apiVersion: "v1", kind: "Namespace", name, uid: uidOf(name) };
  return fc.constantFrom(reference, { ...reference, controller: false });
}
const ownerReferences = some(OWNERS, 1, 3).chain((names) => fc.tuple(...names.map(owner)));

/** Generates the data, labels, finalizers and owner references of a ConfigMap. */
export const content = fc
  .tuple(someOf({ data: mapOf(DATA_KEYS, text) }), labels, someOf({ finalizers, ownerReferences }))
  .map(([data, drawn, lists]) => ({ ...data, metadata: { labels: drawn, ...lists } }));

const dataChanges = mapOf(DATA_KEYS, orNull(text));

export const mergePatch = someOf({
  data: orNull(dataChanges),
  metadata: someOf({ labels: labelChanges, finalizers: orNull(finalizers), ownerReferences: orNull(ownerReferences) }),
});

/**
 * Generates a strategic merge patch of a list with a `$setElementOrder` directive. The directive names the patch's
 * elements in their order, and perhaps others.
 */
const ordered = (name: string, list: Arbitrary<readonly unknown[]>, orderOf: (element: never) => unknown) =>
  list.chain((all) =>
    fc.subarray([...all]).map((given) => ({
      [`$setElementOrder/${name}`]: (all as readonly never[]).map(orderOf),
      ...(given.length > 0 && { [name]: given }),
    })),
  );

export const strategicPatch = someOf({
  data: fc.oneof(
    dataChanges,
    mapOf(DATA_KEYS, text).map((data) => ({ ...data, $patch: "replace" })),
    fc.constant({ $patch: "delete" }),
    fc
      .tuple(mapOf(DATA_KEYS, text), some(DATA_KEYS))
      .map(([data, more]) => ({ ...data, $retainKeys: [...new Set([...Object.keys(data), ...more])] })),
  ),
  metadata: fc.oneof(
    someOf({ labels: labelChanges, finalizers: orNull(finalizers), ownerReferences }),
    finalizers.map((drawn) => ({ "$deleteFromPrimitiveList/finalizers": drawn })),
    ordered("finalizers", finalizers, (one) => one),
    ordered("ownerReferences", ownerReferences, ({ uid }: { readonly uid: string }) => ({ uid })),
    some(OWNERS, 1).map((names) => ({
      ownerReferences: names.map((name) => ({ uid: uidOf(name), $patch: "delete" })),
    })),
    ownerReferences.map((drawn) => ({ ownerReferences: [...drawn, { $patch: "replace" }] })),
  ),
});

/** Generates a JSON patch operation on the given paths, which all hold the same kind of value. */
function operationAt(paths: readonly string[], value: Arbitrary<unknown>, ops: readonly string[]) {
  const path = fc.constantFrom(...paths);
  return fc.constantFrom(...ops).chain((op): Arbitrary<ManifestSpec> => {
    const operand = op === "copy" || op === "move" ? { from: path } : op === "remove" ? {} : { value };
    return fc.record({ op: fc.constant(op), path, ...operand });
  });
}

const OPS = ["add", "add", "replace", "remove", "test", "move"];
const entries = ["/data/x", "/data/y", "/metadata/labels/tier", "/metadata/labels/example.com~1team"];
const indexes = ["0", "0", "1", "2", "-"];
const inList = (name: string, rest = "") => indexes.map((index) => `/metadata/${name}/${index}${rest}`);

/**
 * Generates a JSON patch. Some operations fail, most of them only on some objects. No operation adds a duplicate
 * element to a list.
 */
export const jsonPatch = fc
  .tuple(
    fc.option(
      fc.record({
        "/data": mapOf(DATA_KEYS, text),
        "/metadata/finalizers": finalizers,
        "/metadata/ownerReferences": ownerReferences,
      }),
      { freq: 4 },
    ),
    mixture(
      [6, operationAt(entries, text, [...OPS, "copy"])],
      [4, operationAt(inList("finalizers"), fc.constantFrom(...FINALIZERS), ["remove", "test", "move"])],
      [2, operationAt(inList("ownerReferences", "/controller"), fc.constant(false), OPS)],
      [1, operationAt(["data/x", "/data/x/y", "/none/x"], text, ["add", "remove", "merge"])],
    ),
    fc.option(operationAt(inList("finalizers"), fc.constant("example.com/new"), ["add", "replace"]), { freq: 2 }),
  )
  .map(([first, operation, last]) => [
    ...Object.entries(first ?? {}).map(([path, value]) => ({ op: "add", path, value })),
    operation,
    ...(last !== null && first !== null ? [last] : []),
  ]);
