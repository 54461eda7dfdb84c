/** Workloads, in which a user creates, edits, deletes and re-creates custom resources or other objects. */

import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { type Remark, remark } from "../../../../engine/checkers/remarks.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import { joinNames } from "../../../../engine/narration/text.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { SUPPORT_ANNOTATION } from "../../cluster/installation/manifests.ts";
import type { ResourceStep } from "../../cluster/suite.ts";
import type { Step } from "../scenario.ts";
import { type Copy, copiesOf } from "./copies.ts";
import { describeEdit, EDIT_KINDS, type Edit, editsOf } from "./edits.ts";
import { operationsOf } from "./given.ts";
import { describeSample, isAmong, numberSamples, samplesAppliedBy } from "./samples.ts";
import { creation, deletion, stepsOfEdit } from "./steps.ts";
import {
  identityOf,
  isInStoredVersion,
  labelOf,
  referencesOf,
  refusalOf,
  type Subject,
  schemaOfSpec,
  subjectOf,
} from "./subjects.ts";

/** A named sequence of one user's commands, which have no times assigned yet. */
export interface ResourceWorkload {
  readonly name: string;
  readonly steps: readonly Step[];
  /** The objects of the manifests and samples that do not exist until these steps create them. */
  readonly createdLater?: readonly string[];
  /** The name of the creations with which a generated workload begins. */
  readonly nameOfCreations?: string;
  /** The same workload as far as the first step of its first edit, if its creations are followed by one. */
  readonly untilEdit?: ResourceWorkload;
}

export interface ResourceWorkloads {
  /**
   * The workloads that the user has listed. If there are none, a few short ones for each custom resource, the most
   * promising first.
   */
  readonly listed: readonly ResourceWorkload[];
  /** Generates further workloads. Null if the user lists workloads, or no sample is valid. */
  readonly generated: Arbitrary<ResourceWorkload> | null;
  /** The copies of samples that the listed workloads create. */
  readonly copies: readonly Copy[];
  /** The samples that the listed workloads apply. */
  readonly samples: readonly Subject[];
  /** Describes the samples that neither a workload nor the manifests apply, each with the reason. */
  readonly unusedSamples: readonly string[];
  /** Remarks about what the workloads do not cover. */
  readonly remarks: readonly Remark[];
}

/**
 * If the user lists no workloads, each custom resource gets short default ones. At most this many of them test an edit
 * of its spec.
 */
const LISTED_EDITS_MAX = 5;
const GENERATED_ACTIONS_MAX = 3;
const TOGETHER_MAX = 2;

/**
 * Returns the workloads of a simulation, or null if it has neither custom resources nor other samples.
 *
 * @param given the option `resources`
 * @param first the cluster's initial objects, including the CustomResourceDefinitions
 * @param samples custom resources that only workloads create
 * @param namespace the namespace for samples and user objects that do not specify one
 * @param builtInSamples those of the initial objects that workloads act on if there is no custom resource
 * @throws Error if `given` is invalid
 */
export function resourceWorkloads(
  given: Readonly<Record<string, readonly ResourceStep[]>> | undefined,
  first: readonly unknown[] = [],
  samples: readonly unknown[] = [],
  namespace = "default",
  builtInSamples: readonly KubeObject[] = [],
): ResourceWorkloads | null {
  const objects = first as readonly KubeObject[];
  const subjectsIn = (all: readonly unknown[]) =>
    all.flatMap((object) => subjectOf(object as KubeObject, objects, namespace) ?? []);
  const existing = subjectsIn(objects).map((subject) => ({ ...subject, existsAtStart: true }));
  const installed = existing.filter(({ definition }) => definition !== undefined);
  const allSamples = numberSamples(subjectsIn(samples));
  const sampled = withoutOtherVersions(allSamples);
  const newSamples = allSamples.filter((sample) => !isAmong(sample, installed));
  if (given !== undefined) {
    if (Object.keys(given).length === 0) return null;
    const start = { objects, samples: sampled, builtInSamples: subjectsIn(builtInSamples), namespace };
    const listed = Object.entries(given).map(([name, steps]) => ({ name, ...operationsOf(name, steps, start) }));
    return { listed, ...useOfSamples(listed, newSamples), generated: null, copies: [], remarks: [] };
  }
  const isNew = (sample: Subject) => !installed.some((one) => identityOf(one) === identityOf(sample));
  const custom = [...sampled.filter(isNew), ...withoutOtherVersions(installed)];
  // Deleting a namespace would delete the other objects in it.
  const hasContent = ({ object: { kind, metadata } }: Subject) =>
    kind === "Namespace" && objects.some((one) => one.metadata.namespace === metadata.name);
  const builtIn = subjectsIn(builtInSamples).filter((subject) => !hasContent(subject));
  const all = custom.length > 0 ? custom : builtIn.map((subject) => ({ ...subject, existsAtStart: true }));
  if (all.length === 0) return null;
  const isValid = (subject: Subject) => refusalOf(subject) === null;
  const subjects = all.filter(isValid);
  const unused = objects
    .filter(({ metadata }) => metadata.annotations?.[SUPPORT_ANNOTATION] === undefined)
    .flatMap(({ kind, metadata }) => (kind === "CustomResourceDefinition" ? metadata.name : []))
    .filter((name) => !all.some(({ resource }) => resource === name));
  // A chart may install dozens of custom resources. The samples say which ones the user cares about.
  const asked = subjects.filter((subject) => sampled.some((one) => identityOf(one) === identityOf(subject)));
  const wanted = new Set(asked.flatMap((one) => [one, ...referencesOf(one, subjects)]));
  const edited = subjects.filter((one) => wanted.size === 0 || wanted.has(one));
  const others = subjects.filter((one) => !edited.includes(one));
  const remarks = [
    ...(others.length === 0 ? [] : [remark("operator/unedited", others.map(labelOf))]),
    ...(unused.length === 0 ? [] : [remark("operator/kinds-without-sample", unused)]),
  ];
  const generated = edited.length === 0 ? null : generatedWorkload(edited);
  const copies = copiesOf(edited);
  const ofOtherKinds = others
    .filter((one) => one === [...edited, ...others].find(({ resource }) => resource === one.resource))
    .map((one) => workloadOf(one, subjects, [recreation(one)]));
  const ofNamesakes = newSamples
    .filter((one) => !all.includes(one) && isValid(one))
    .map((one) => workloadOf(one, subjects, [recreation(one)]));
  const listed = [...listedWorkloads(edited, copies, ofNamesakes), ...ofOtherKinds];
  return { listed, ...useOfSamples(listed, newSamples), generated, copies, remarks };
}

function useOfSamples(workloads: readonly ResourceWorkload[], all: readonly Subject[]) {
  const steps = workloads.flatMap(({ steps }) => steps);
  const samples = samplesAppliedBy(steps, all);
  const describeUnused = (sample: Subject) => {
    const refusal = refusalOf(sample);
    return describeSample(sample, refusal === null ? "no step of `resources` creates it" : `it is invalid: ${refusal}`);
  };
  return { samples, unusedSamples: all.filter((one) => !samples.includes(one)).map(describeUnused) };
}

/**
 * Keeps one version of each object, preferring the storage version. kubebuilder writes a sample for each version of a
 * kind, all with the same name.
 */
function withoutOtherVersions(subjects: readonly Subject[]): readonly Subject[] {
  return subjects.filter((subject) => {
    const same = subjects.filter((other) => identityOf(other) === identityOf(subject));
    return subject === (same.find(isInStoredVersion) ?? same[0]);
  });
}

/** A part of a workload, such as an edit or a re-creation, with its description and steps. */
interface Action {
  readonly text: string;
  readonly steps: readonly ClusterOperation[];
  /** The object after the action. */
  readonly after: Subject;
  /** For an edit, the description of its first step. */
  readonly firstText?: string;
}

function workloadOf(subject: Subject, all: readonly Subject[], actions: readonly Action[]): ResourceWorkload {
  // Create only the objects that do not exist yet. Applying one again would undo the defaults that a webhook has put
  // into its lists.
  const missing = [...referencesOf(subject, all), subject].filter(({ existsAtStart }) => !existsAtStart);
  const steps = [...missing.map((one) => creation(one)), ...actions.flatMap(({ steps }) => steps)];
  const nameWith = (...texts: readonly string[]) => `${labelOf(subject)}: ${["create", ...texts].join(", ")}`;
  const edit = actions[0]?.firstText;
  return {
    name: nameWith(...actions.map(({ text }) => text)),
    nameOfCreations: nameWith(),
    steps,
    ...(edit !== undefined && { untilEdit: { name: nameWith(edit), steps: steps.slice(0, missing.length + 1) } }),
  };
}

/**
 * Returns a workload that creates a sample and the next ones of its kind with one command, so that their reconciles
 * compete for the objects that they share. It then deletes one, whose cleanup must spare the others. Returns
 * none unless the sample is the first of several, or has a copy.
 */
function createdTogether(
  subject: Subject,
  all: readonly Subject[],
  copies: readonly Copy[],
): readonly ResourceWorkload[] {
  const alike = all.filter(({ resource, existsAtStart }) => resource === subject.resource && !existsAtStart);
  const copy = copies.find(({ original }) => original === subject)?.copy;
  const group = copy === undefined ? alike.slice(0, TOGETHER_MAX) : [subject, copy];
  if (group[0] !== subject || group.length < 2) return [];
  const named = new Set(group.flatMap((one) => referencesOf(one, all)));
  const missing = [...named].filter((one) => !one.existsAtStart && !group.includes(one));
  const name = `${subject.object.kind} ${joinNames(group.map(({ object }) => object.metadata.name))}: create together`;
  const steps = [...missing.map((one) => creation(one)), creation(...group)];
  // A copy has the same spec, so the cleanup of the sample may rightly remove something that both ask for.
  if (copy !== undefined) return [{ name, steps }];
  return [
    {
      name: `${name}, delete ${subject.object.metadata.name}`,
      nameOfCreations: name,
      steps: [...steps, deletion(subject)],
    },
  ];
}

function recreation(subject: Subject): Action {
  return { text: "delete, re-create", steps: [deletion(subject), creation(subject)], after: subject };
}

/**
 * Returns an action that deletes and re-creates a resource together with those it refers to, if there are any. The
 * operator then sees them arrive one after the other, even if it began to watch them only for the first resource.
 */
function recreationWithReferences(subject: Subject, all: readonly Subject[]): readonly Action[] {
  const named = referencesOf(subject, all);
  if (named.length === 0) return [];
  const both = [...named, subject];
  const steps = [...both.toReversed().map(deletion), ...both.map((one) => creation(one))];
  return [{ text: `delete and re-create with ${joinNames(named.map(labelOf))}`, steps, after: subject }];
}

/** Returns the action for the first of these edits that the API server would accept, or null. */
function firstValid(subject: Subject, edits: readonly Edit[]): Action | null {
  for (const edit of edits) {
    const { steps, after } = stepsOfEdit(subject, edit);
    const textOf = (count: number) => describeEdit({ ...edit, values: edit.values.slice(0, count) });
    if (steps.length > 0) return { text: textOf(steps.length), firstText: textOf(1), steps, after };
  }
  return null;
}

/** Returns the edits of a resource, grouped by kind of edit, without empty groups. */
function editsByKind(subject: Subject): readonly (readonly Edit[])[] {
  const edits = editsOf(subject.object, schemaOfSpec(subject));
  return EDIT_KINDS.map((kind) => edits.filter((edit) => edit.kind === kind)).filter(({ length }) => length > 0);
}

/** @param ofNamesakes the workloads of the samples that have the name of another sample, or of an installed object */
function listedWorkloads(
  subjects: readonly Subject[],
  copies: readonly Copy[],
  ofNamesakes: readonly ResourceWorkload[],
): readonly ResourceWorkload[] {
  const hasSamples = subjects.some(({ existsAtStart }) => !existsAtStart);
  const ranked = subjects.flatMap((subject) => {
    const edits = editsByKind(subject).flatMap((ofKind) => firstValid(subject, ofKind) ?? []);
    const recreations = [recreation(subject), ...recreationWithReferences(subject, subjects)];
    const actions = [...recreations, ...edits.slice(0, LISTED_EDITS_MAX)];
    // Rank further samples of the same kind lower. Otherwise a project with dozens of them would never get to an edit.
    const alike = subjects.filter(({ resource }) => resource === subject.resource).indexOf(subject);
    // The samples come before the installed objects that they name.
    const first = 2 * alike + (subject.existsAtStart && hasSamples ? LISTED_EDITS_MAX : 0);
    return [
      ...actions.map((action, i) => ({ rank: first + i, workload: workloadOf(subject, subjects, [action]) })),
      ...createdTogether(subject, subjects, copies).map((workload) => ({ rank: first + 1, workload })),
    ];
  });
  ranked.push(...ofNamesakes.map((workload, i) => ({ rank: 2 + i, workload })));
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ workload }) => workload);
}

function generatedWorkload(subjects: readonly Subject[]): Arbitrary<ResourceWorkload> {
  const index = fc.nat(2 ** 20);
  const choice = fc.record({ recreates: fc.nat(4).map((n) => n === 4), kind: index, edit: index, stays: fc.boolean() });
  const plan = fc.record({
    subject: fc.constantFrom(...subjects),
    choices: fc.array(choice, { minLength: 1, maxLength: GENERATED_ACTIONS_MAX }),
    deletes: fc.nat(3).map((n) => n === 3),
  });
  return fc.noBias(plan).map(({ subject, choices, deletes }) => {
    const actions: Action[] = [];
    for (const { recreates, kind, edit, stays } of choices) {
      const current = actions.at(-1)?.after ?? subject;
      const kinds = recreates ? [] : editsByKind(current);
      const edits = (kinds[kind % kinds.length] ?? []).map((one) =>
        stays ? { ...one, values: [one.values[0]] } : one,
      );
      const from = edit % edits.length;
      const action = firstValid(current, [...edits.slice(from), ...edits.slice(0, from)]) ?? recreation(current);
      // The same action twice in a row would only repeat its fault points.
      if (action.text !== actions.at(-1)?.text) actions.push(action);
    }
    if (deletes) actions.push({ text: "delete", steps: [deletion(subject)], after: subject });
    return workloadOf(subject, subjects, actions);
  });
}
