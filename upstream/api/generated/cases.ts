/** The requests of a seed. They come in cases: some creates of one example, and then changes of one object. */

import { isObject } from "../../../models/kernel/index.ts";
import { fc, sampleArbitrary } from "../../../src/engine/harness/suite/fast-check.ts";
import { BUILT_IN_RESOURCES } from "../../../src/kubernetes/cluster/http/discovery/resources.ts";
import { EXAMPLES, type Loose, named } from "./examples.ts";
import { type Draw, type Edit, edited, editOf, pick } from "./mutations.ts";

export interface Step {
  /** `Pod merge status`, for people. */
  readonly title: string;
  readonly method: string;
  readonly path: string;
  readonly type?: string;
  readonly body?: unknown;
  /** The body is the object at this path, as the server has it, with these changes. */
  readonly change?: { readonly of: string; readonly edits: readonly Edit[] };
}

const PATCHES = {
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
};

/** With such objects an API server would call other servers. So only harmless ones are stored; the rest are dry runs. */
const CALLING = /WebhookConfiguration|APIService|CustomResourceDefinition/;

/** Objects of these kinds limit others, so they have a namespace of their own. */
const LIMITING = /ResourceQuota|LimitRange/;

const CUSTOM: Readonly<Record<string, Loose>> = {
  Widget: {
    plural: "widgets",
    namespaced: true,
    verbs: ["update"],
    subresources: [{ name: "status" }, { name: "scale" }],
  },
  Gadget: { plural: "gadgets", namespaced: false, verbs: ["update"], subresources: [] },
};

function resourceOf({ apiVersion, kind }: Loose) {
  const found = CUSTOM[kind] ?? BUILT_IN_RESOURCES.find((one) => one.apiVersion === apiVersion && one.kind === kind);
  const namespace = found.namespaced ? `/namespaces/${LIMITING.test(kind) ? "limited" : "default"}` : "";
  return {
    path: `${apiVersion === "v1" ? "/api" : "/apis"}/${apiVersion}${namespace}/${found.plural}`,
    isStored: found.verbs.includes("update") as boolean,
    // The others are streams to nodes.
    subresources: (found.subresources as readonly Loose[])
      .map(({ name }) => name as string)
      .filter((name) => !["attach", "exec", "log", "portforward", "proxy"].includes(name)),
  };
}

/** What both servers get before the generated requests. */
export const SETUP: readonly Step[] = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "limited" } },
  ...EXAMPLES.filter(({ kind }) => kind === "CustomResourceDefinition").map((one) => named(one, "test")),
].map((body) => ({ title: "setup", method: "POST", path: resourceOf(body).path, body }));

/** The bodies of subresources that have a kind of their own. */
const BODIES: Readonly<Record<string, Loose>> = {
  scale: { apiVersion: "autoscaling/v1", kind: "Scale", spec: { replicas: 3 } },
  binding: { apiVersion: "v1", kind: "Binding", target: { kind: "Node", name: "node-1" } },
  eviction: { apiVersion: "policy/v1", kind: "Eviction" },
  token: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { audiences: ["a"] } },
};

/** What a client of a subresource would change. */
function usualEdits(subresource: string, { status }: Loose): readonly Edit[] {
  if (subresource === "status" || subresource === "approval")
    return Object.entries(status ?? {}).map(([name, value]) => ({ path: ["status", name], value }));
  if (subresource === "ephemeralcontainers")
    return [{ path: ["spec", "ephemeralContainers"], value: [{ name: "debug", image: "shell:1" }] }];
  if (subresource === "resize")
    return [{ path: ["spec", "containers", 0, "resources", "requests", "cpu"], value: "300m" }];
  return [];
}

/** A merge patch from one value to another. */
function patchBetween(old: Loose, next: Loose): Loose {
  if (!isObject(old) || !isObject(next)) return next ?? null;
  const changed = Object.keys({ ...old, ...next }).filter(
    (key) => JSON.stringify(old[key]) !== JSON.stringify(next[key]),
  );
  return Object.fromEntries(changed.map((key) => [key, patchBetween(old[key], next[key])]));
}

function operationOf(draw: Draw, { path, value }: Edit): object {
  const op = value === undefined ? "remove" : pick(draw, ["add", "add", "add", "replace"]);
  return { op, path: path.map((key) => `/${String(key).replaceAll("/", "~1")}`).join(""), value };
}

function queryOf(draw: Draw, kind: string, ...more: readonly string[]): string {
  const isDry = CALLING.test(kind) || draw(15) === 0;
  const parts = [...more, ...(isDry ? ["dryRun=All"] : []), ...(draw(10) === 0 ? ["fieldValidation=Strict"] : [])];
  return parts.length === 0 ? "" : `?${parts.join("&")}`;
}

function editsOf(draw: Draw, object: Loose, counts: readonly number[], field?: string): readonly Edit[] {
  return Array.from({ length: pick(draw, counts) }, () => editOf(draw, object, field));
}

function creation(draw: Draw, object: Loose): Step {
  const { kind, metadata } = object;
  const { path, isStored } = resourceOf(object);
  const body = editsOf(draw, object, [1, 1, 2, 3]).reduce(edited, object);
  const how = isStored ? draw(10) : 2;
  const own = `${path}/${metadata.name}`;
  if (how === 0) return { title: `${kind} create by update`, method: "PUT", path: own + queryOf(draw, kind), body };
  if (how > 1) return { title: `${kind} create`, method: "POST", path: path + queryOf(draw, kind), body };
  const query = queryOf(draw, kind, "fieldManager=one");
  return { title: `${kind} create by apply`, method: "PATCH", path: own + query, type: PATCHES.apply, body };
}

function change(draw: Draw, example: Loose, stored: Loose): Step {
  const { kind, metadata } = stored;
  const { path: all, subresources } = resourceOf(stored);
  const subresource = subresources.length > 0 && draw(5) < 2 ? pick(draw, subresources) : "";
  const own = `${all}/${metadata.name}`;
  const path = subresource === "" ? own : `${own}/${subresource}`;
  const base = subresource in BODIES ? { ...BODIES[subresource], metadata: { name: metadata.name } } : stored;
  const usual = usualEdits(subresource, example);
  const field = usual[0]?.path[0] as string | undefined;
  const edits = [
    ...usual,
    ...editsOf(draw, usual.reduce(edited, base), subresource === "" ? [1, 1, 2] : [0, 1, 1], field),
  ];
  const body = edits.reduce(edited, base);
  const isPosted = subresource in BODIES && subresource !== "scale";
  const verbs =
    subresource === "finalize" ? ["update"] : ["update", "update", "replace", "merge", "strategic", "json", "apply"];
  const verb = isPosted ? "create" : pick(draw, verbs);
  const title = `${kind} ${verb} ${subresource}`.trim();
  const manager = [`fieldManager=${pick(draw, ["one", "two"])}`, ...(draw(2) === 0 ? ["force=true"] : [])];
  const at = { title, path: path + queryOf(draw, kind, ...(verb === "apply" ? manager : [])) };
  if (verb === "create") return { ...at, method: "POST", body };
  if (verb === "update" && base === stored) return { ...at, method: "PUT", change: { of: own, edits } };
  if (verb === "update" || verb === "replace") return { ...at, method: "PUT", body };
  const patch = { ...at, method: "PATCH", type: PATCHES[verb as keyof typeof PATCHES] };
  if (verb === "json") return { ...patch, body: edits.map((edit) => operationOf(draw, edit)) };
  return { ...patch, body: verb === "apply" ? body : patchBetween(base, body) };
}

const DELETIONS = [
  undefined,
  undefined,
  { gracePeriodSeconds: 0 },
  { gracePeriodSeconds: 5 },
  { dryRun: ["All"] },
  ...["Orphan", "Foreground", "Background", "Other"].map((propagationPolicy) => ({ propagationPolicy })),
  { preconditions: { uid: "1" } },
  { orphanDependents: false },
];

function caseOf(draw: Draw, number: number): readonly Step[] {
  const example = pick(draw, EXAMPLES);
  const { kind } = example;
  const { path, isStored } = resourceOf(example);
  const [first, ...others] = [0, 1, 2, 3].map((i) => named(example, `case${number}-${i}`, number * 4 + i));
  const creations = others.map((object) => creation(draw, object));
  if (!isStored) return creations;
  const { status: _, ...object } = first;
  const own = `${path}/${object.metadata.name}`;
  const changes = (length: number) => Array.from({ length }, () => change(draw, example, object));
  const deletion = { title: `${kind} delete`, method: "DELETE", path: own, body: pick(draw, DELETIONS) };
  return [
    ...creations,
    { title: `${kind} create valid`, method: "POST", path, body: { ...object, webhooks: undefined } },
    ...changes(6),
    { title: `${kind} get`, method: "GET", path: own },
    ...(draw(2) === 0 ? [deletion, ...changes(draw(2))] : []),
  ];
}

export function stepsOf(seed: number, count: number): readonly Step[] {
  const cases: (readonly Step[])[] = [];
  for (let left = count; left > 0; left -= cases.at(-1)!.length) {
    const generate = sampleArbitrary(fc.noBias(fc.gen()), seed, cases.length);
    cases.push(caseOf((bound) => generate(fc.nat, bound - 1), cases.length).slice(0, left));
  }
  // Classes act on other objects through caches, a moment after they are stored. So they come last.
  const isClass = ([first]: readonly Step[]) => Number(/^(\w+Class|ServiceCIDR) /.test(first!.title));
  return cases.toSorted((one, other) => isClass(one) - isClass(other)).flat();
}
