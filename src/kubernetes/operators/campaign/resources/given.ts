/** Converts the workloads that the user lists in the option `resources` into cluster operations. */
import { parseSeconds } from "../../../../../models/kernel/duration.ts";
import type { Json, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { mergePatch } from "../../../../../models/machinery/patch.ts";
import { joinNames, printable } from "../../../../engine/narration/text.ts";
import { manifestIdOf } from "../../cluster/followed-manifests.ts";
import type { ResourceStep } from "../../cluster/suite.ts";
import type { Step } from "../scenario.ts";
import { creation, deletion, statusUpdate, update } from "./steps.ts";
import { identityOf, labelOf, refusalOf, type Subject, subjectOf } from "./subjects.ts";

/**
 * The initial state against which the names in the steps of a user's workload are resolved: the cluster's initial
 * objects, the sample custom resources, and the default namespace.
 */
export interface Start {
  /** The cluster's initial objects. */
  readonly objects: readonly KubeObject[];
  readonly samples: readonly Subject[];
  /** The samples that are among the initial objects. */
  readonly builtInSamples: readonly Subject[];
  /** The namespace for objects that do not specify one. */
  readonly namespace: string;
}

/** A longer wait would exceed the number of events that a run may have. */
const WAIT_MAX_MS = 2 * 3_600_000;

/**
 * Converts the steps of a user's workload into cluster operations. Also returns the initial objects that the workload
 * must begin without, because its first step on them creates them.
 *
 * @throws Error that names the step, if the step refers to an unknown object, or if the API server would refuse it
 */
export function operationsOf(
  workload: string,
  steps: readonly ResourceStep[],
  start: Start,
): { readonly steps: readonly Step[]; readonly createdLater: readonly string[] } {
  const byIdentity = (all: readonly Subject[]) => new Map(all.map((one) => [identityOf(one), one]));
  const existing = byIdentity(start.objects.flatMap((object) => subjectOf(object, start.objects) ?? []));
  const known = byIdentity([...start.samples, ...existing.values()]);
  const installed = new Set(
    [...existing.values()].filter(({ definition }) => definition === undefined).map(identityOf),
  );
  const isOfUser = (subject: Subject) => !installed.has(identityOf(subject));
  const untouched = new Set(existing.keys());
  const sampled = new Set(start.builtInSamples.map(identityOf));
  const createdLater = new Set<string>();
  const operations = steps.flatMap((step, i): Step | readonly Step[] => {
    const fail = (why: string): never => {
      throw new Error(printable(`resources[${JSON.stringify(workload)}][${i}]: ${why}`));
    };
    const named = (name: string, among: ReadonlyMap<string, Subject>, which: string): Subject => {
      const all = [...among.values()];
      const alike = all.filter(({ object }) => name === object.metadata.name || name === slashed(object));
      // The installation often has objects with the name of a sample.
      const found = alike.some(isOfUser) ? alike.filter(isOfUser) : alike;
      const choice = joinNames((found.length > 1 ? found : all.filter(isOfUser)).map(({ object }) => slashed(object)));
      if (found.length > 1) return fail(`${JSON.stringify(name)} may mean ${choice}`);
      return found[0] ?? fail(`${JSON.stringify(name)} is no object ${which}${choice && `; there is ${choice}`}`);
    };
    const store = (subject: Subject) => {
      const refusal = refusalOf(subject, existing.get(identityOf(subject))?.object);
      if (refusal !== null) fail(`${labelOf(subject)} is invalid: ${refusal}`);
      existing.set(identityOf(subject), subject);
    };
    if ("wait" in step) {
      const durationMs = 1000 * (parseSeconds(step.wait) ?? 0);
      return durationMs >= 1000 && durationMs <= WAIT_MAX_MS
        ? { kind: "wait", atMs: 0, durationMs: Math.round(durationMs) }
        : fail(`wait: expected a duration from 1s to 2h, not ${JSON.stringify(step.wait)}`);
    }
    if ("create" in step) {
      const { create } = step;
      const subject =
        typeof create === "string"
          ? named(create, known, "among the samples or earlier steps")
          : (subjectOf(create as KubeObject, start.objects, start.namespace) ??
            fail(`the manifests do not define the kind ${(create as KubeObject).kind}`));
      const identity = identityOf(subject);
      // A whole object that is not a sample may be meant to replace one of the manifests.
      if (untouched.delete(identity) && (typeof create === "string" || sampled.has(identity))) {
        createdLater.add(identity);
        existing.delete(identity);
      }
      store(subject);
      known.set(identity, subject);
      return [creation(subject), ...statusUpdate(subject, statusOf(subject.object))];
    }
    const old = named("edit" in step ? step.edit : step.delete, existing, "that exists at this step");
    untouched.delete(identityOf(old));
    if ("delete" in step) {
      existing.delete(identityOf(old));
      return deletion(old);
    }
    const object = mergePatch(old.object as unknown as Json, step.patch as Json) as unknown as KubeObject;
    store({ ...old, object });
    const ofStatus = statusUpdate(old, statusOf(step.patch));
    const isOnlyStatus = ofStatus.length > 0 && Object.keys(step.patch).length === 1;
    return [...(isOnlyStatus ? [] : [update(old, object, step.patch as Json)]), ...ofStatus];
  });
  const isCreatedLater = (object: KubeObject) => {
    const subject = subjectOf(object, start.objects);
    return subject !== null && createdLater.has(identityOf(subject));
  };
  return { steps: operations, createdLater: start.objects.filter(isCreatedLater).map(manifestIdOf) };
}

function statusOf(object: object): Json | undefined {
  return (object as { readonly status?: Json }).status;
}

function slashed({ kind, metadata }: KubeObject): string {
  return `${kind}/${metadata.name}`;
}
