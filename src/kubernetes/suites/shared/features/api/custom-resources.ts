/** Features of custom resources: names that are taken, schemas that get tighter, and server-side apply. */
import { listOf, objectWith } from "../../../../../../properties/apiserver/kinds/schemas.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { mixture, some, someOf } from "../../draws.ts";
import { manifest } from "../../workloads.ts";
import type { ClusterPart, Command, FeatureContext } from "../feature.ts";
import { definitionIn } from "../lifecycle/definitions.ts";
import { command, inRounds } from "./rounds.ts";

function definition(group: string, names: ManifestSpec, spec: object = { type: "object" }): ManifestSpec {
  return definitionIn(group, names, { schema: { openAPIV3Schema: objectWith({ spec }) } });
}

/**
 * Generates dry-run creations of CustomResourceDefinitions that ask for the names of an existing definition, trying
 * those names in each of their own name fields.
 */
export function definitionNames(context: FeatureContext): Arbitrary<ClusterPart> {
  const group = "names.seatrial.io";
  const holder = some(["bt", "bl"], 1).map((shortNames) =>
    definition(group, { plural: "bolts", kind: "Bolt", shortNames, categories: ["parts"] }),
  );
  const wishes = [
    ...["bolt", "bt", "parts"].flatMap((name) => [{ plural: name }, { singular: name }, { shortNames: ["nt", name] }]),
    ...["Bolt", "BoltList", "Bolts"].flatMap((name) => [{ kind: name }, { listKind: name }]),
    { singular: "bolts" },
    { categories: ["parts", "bolt"] },
  ];
  const request = fc
    .tuple(weighted([6, group], [1, `other.${group}`]), fc.constantFrom(...wishes))
    .map(([home, wish]) =>
      command.create(definition(home, { plural: "nuts", singular: "nut", kind: "Nut", listKind: "NutList", ...wish })),
    );
  const change = holder.map((one) => [command.apply(one)]);
  return inRounds(context, { objects: holder.map((one) => [one]), change, request, count: 4 });
}

const integer = { type: "integer" };
const string = { type: "string" };
const KEYED = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] };
const slot = (size: object, more: object = {}) => objectWith({ name: string, size }, { required: ["name"], ...more });

/** Generates a value for a list field of a test custom resource: one or two entries, each with a name and a size. */
function slotsOf(size: Arbitrary<number>): Arbitrary<readonly object[]> {
  return some(["a", "b"], 1).chain((names) => fc.tuple(...names.map((name) => size.map((size) => ({ name, size })))));
}

/**
 * Tests validation ratcheting: a CustomResourceDefinition gains constraints that its stored objects violate, and loses
 * them again.
 */
export function ratchets(context: FeatureContext): Arbitrary<ClusterPart> {
  const group = "ratchets.seatrial.io";
  const dials = (ofSize: object, ofList: object, ofSpec: object) => {
    const size = { ...integer, ...ofSize };
    const fields = {
      size,
      limits: { type: "object", additionalProperties: size },
      keyed: listOf(slot(size), { ...KEYED, ...ofList }),
      plain: listOf(slot(size), ofList),
    };
    return definition(group, { plural: "dials", kind: "Dial" }, objectWith(fields, ofSpec));
  };
  const change = fc
    .tuple(
      weighted<object>([3, { maximum: 2 }], [1, { enum: [1, 2] }], [1, {}]),
      weighted<object>([3, {}], [1, { maxItems: 1 }]),
      weighted<object>([5, {}], [1, { required: ["size"] }]),
    )
    .map((drawn) => [command.apply(dials(...drawn))]);
  const size = fc.constantFrom(1, 2, 3, 3);
  const fields = {
    size,
    limits: fc.oneof(fc.record({ a: size }), fc.record({ b: size })),
    keyed: slotsOf(size),
    plain: slotsOf(size),
  };
  const dial = (name: string, spec: object) => manifest(`${group}/v1`, "Dial", "default", name, { spec });
  const part = fc.oneof(
    fc.constant({ size: null }),
    ...Object.entries(fields).map(([name, value]) => (value as Arbitrary<unknown>).map((one) => ({ [name]: one }))),
  );
  const request = mixture(
    [1, someOf(fields).map((spec) => command.create(dial("tried", spec)))],
    [
      7,
      fc
        .tuple(part, weighted([5, true], [1, false]))
        .map(([spec, dryRun]) => command.patch(dial("one", {}), { spec }, { dryRun })),
    ],
  );
  const objects = fc.record(fields).map((spec) => [dials({}, {}, {}), dial("one", spec)]);
  return inRounds(context, { objects, change, request, count: 6 });
}

const ATOMIC = { "x-kubernetes-map-type": "atomic" };

/**
 * Several field managers create and change a custom resource with server-side apply, each applying parts of every type
 * of list and map.
 */
export function customApplies(context: FeatureContext): Arbitrary<ClusterPart> {
  const group = "applies.seatrial.io";
  const numbers = { type: "object", additionalProperties: integer };
  const schema = objectWith({
    tags: listOf(string, { "x-kubernetes-list-type": "set" }),
    slots: listOf(slot(integer, ATOMIC), KEYED),
    limits: numbers,
    whole: objectWith({ order: listOf(string), weights: { ...numbers, ...ATOMIC } }),
  });
  const size = fc.constantFrom(1, 2);
  const sizes = fc.oneof(fc.record({ a: size }), fc.record({ b: size }));
  // An empty spec would be a field of its own.
  const spec = someOf({
    tags: some(["a", "b", "c"], 1),
    slots: slotsOf(size),
    limits: sizes,
    whole: fc.oneof(fc.record({ order: some(["a", "b"], 1) }), fc.record({ weights: sizes })),
  }).filter((drawn) => Object.keys(drawn).length > 0);
  const board = (rest: object) => manifest(`${group}/v1`, "Board", "default", "one", rest);
  const target = { resource: `boards.${group}`, namespace: "default", name: "one" };
  const request = fc
    .record(
      {
        patch: spec.map((spec) => board({ spec })),
        fieldManager: fc.constantFrom("one", "two"),
        force: fc.boolean(),
        fieldValidation: fc.constant("Strict" as const),
      },
      { requiredKeys: ["patch", "fieldManager", "force"] },
    )
    .map((drawn): Command => ({ kind: "raw", verb: "patch", type: "apply", ...target, ...drawn }));
  const objects = fc.constant([definition(group, { plural: "boards", kind: "Board" }, schema)]);
  return inRounds(context, { objects, change: fc.constantFrom([], [command.delete(board({}))]), request, count: 4 });
}
