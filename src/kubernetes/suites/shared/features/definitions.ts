/** Features of CustomResourceDefinitions, whose controllers run in the API servers. */

import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { episodeStart, objectRef } from "../episode.ts";
import { overlay } from "../overlay.ts";
import type { ClusterPart, FeatureContext } from "./feature.ts";
import { applying, HOLD, patching, sequence } from "./lifecycle/actions.ts";
import { definitionOf } from "./lifecycle/definitions.ts";

const SESSION = 2;
const FIRST = objectRef("customresourcedefinitions.apiextensions.k8s.io", "", "locks.example.com");

/**
 * Returns a CustomResourceDefinition for `kind`. All definitions from this function ask for the same short name, and so
 * conflict.
 */
function rival(kind: string): ManifestSpec {
  return overlay(definitionOf(kind), { spec: { names: { shortNames: ["lk"] } } });
}

function lock(name: string, finalizers: readonly string[]): ManifestSpec {
  return { apiVersion: "example.com/v1", kind: "Lock", metadata: { name, namespace: "default", finalizers } };
}

const ABSENT_OWNER = { apiVersion: "v1", kind: "Namespace", name: "absent", uid: "absent-namespace" };

const addRival = applying(rival("Latch"));
const abandon = patching(FIRST, { metadata: { ownerReferences: [ABSENT_OWNER] } });
const rename = patching(FIRST, { spec: { names: { shortNames: ["lck"] } } });
const release = patching(objectRef("locks.example.com", "default", "held"), { metadata: { finalizers: null } });

/**
 * A CustomResourceDefinition waits for a name that another one holds. The holder is then renamed, or deleted by the
 * garbage collector while a finalizer blocks one of its objects.
 */
export function competingDefinitions(context: FeatureContext): Arbitrary<ClusterPart> {
  const endings = fc.constantFrom([abandon, release], [abandon, release], [rename, abandon]);
  const actions = endings.map((ending) => [addRival, ...ending]);
  const objects = [rival("Lock"), lock("free", []), lock("held", [HOLD])];
  return sequence(episodeStart(context, 12_000), SESSION, actions).map((workload) => ({ objects, workload }));
}
