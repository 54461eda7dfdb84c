import type { JobConfig } from "../../../models/controllers/job/types.ts";
import type { Container, Job, Pod } from "../../../models/machinery/kinds/index.ts";
import {
  INDEX_FAILURES_ANNOTATION as FAILURES,
  INDEX_IGNORED_FAILURES_ANNOTATION as IGNORED_FAILURES,
  JOB_INDEX_ANNOTATION,
  JOB_INDEX_VARIABLE,
} from "../../../models/machinery/well-known.ts";
import { findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, isDeleting, keyOf, selects, uidOf } from "../../cluster/objects.ts";
import { afterFailedBatch } from "../apps/replicaset-changes-are-justified.ts";
import { finalConditionOf, isManagedElsewhere, isTracked, type JobFacts, numberIn } from "./job-facts.ts";
import { type JobSync, jobSyncsOf, podCreated } from "./job-syncs.ts";

export const jobCreatesNeededPods: ClusterProperty = {
  id: "workloads/batch/job-creates-needed-pods",
  kind: "always",
  components: ["job"],
  summary:
    "A Job creates a pod only while it runs and lacks one, for the lowest free indexes, with their failure counts.",
  source:
    'kubernetes API, JobSpec: parallelism, completions, suspend, podReplacementPolicy, backoffLimitPerIndex, managedBy; concepts, Jobs: "once any Pod has exited with success, no other Pod should still be doing any work"; pkg/controller/job/job_controller.go, manageJob',
  monitor: (context) =>
    jobSyncsOf(context).checkExchanges(context, (jobSync, exchange) => {
      const pod = podCreated(exchange);
      const violation =
        pod === undefined
          ? null
          : (whyUnneeded(jobSync) ?? whyStale(jobSync) ?? whyTooFast(jobSync) ?? violationOfPod(jobSync, pod));
      return violation && `creates a pod ${violation}`;
    }),
};

function whyUnneeded({ sync, facts, ending }: JobSync): string | null {
  const { job, missing, wanted, active, terminating } = facts;
  if (isManagedElsewhere(job)) return `although ${job.spec.managedBy} manages the Job`;
  if (isDeleting(job)) return "although the Job is being deleted";
  if (job.spec.suspend === true) return "although the Job is suspended";
  const end = finalConditionOf(job) ?? ending;
  if (end !== null) return `although the Job ends with ${end.reason}`;
  const count = sync.sent.filter(podCreated).length;
  if (count <= missing) return null;
  return `too many: ${count} beside ${active.length} active and ${terminating.length} terminating ones, but the Job wants ${wanted}`;
}

/** Describes what a sync has read from the API that its caches have not shown, or returns null (kubernetes#99963). */
function whyStale({ sync, facts }: JobSync): string | null {
  const { moments, key } = sync;
  const live = sync.told("jobs", key)?.metadata.resourceVersion;
  if (live !== undefined && moments.every(({ view }) => view.get("jobs", key)?.metadata.resourceVersion !== live))
    return "although the API has another version of the Job than its cache";
  const own = sync.listed("pods")?.filter((pod) => controllerOf(pod)?.uid === uidOf(facts.job));
  const unseen = own?.find((pod) => moments.every(({ view }) => view.get("pods", keyOf(pod)) === undefined));
  return unseen === undefined ? null : `although its cache lacks pod ${unseen.metadata.name}, which the API has listed`;
}

/**
 * Returns why a sync creates a pod too early, or null. A sync creates pods in batches of 1, 2, 4, …, up to its limit,
 * and stops after a batch with a failure.
 */
function whyTooFast({ sync }: JobSync): string | null {
  const earlier = sync.sent.filter(podCreated).slice(0, -1);
  const { burst } = sync.config as JobConfig;
  if (earlier.length >= burst) return `beyond the ${burst} that one sync may create`;
  return afterFailedBatch(sync) ? "in a new batch although a creation has failed" : null;
}

function violationOfPod({ sync, facts }: JobSync, pod: Pod): string | null {
  const { job, nextIndexes } = facts;
  if (controllerOf(pod)?.uid !== uidOf(job)) return "that the Job does not control";
  if (!isTracked(pod)) return "without the tracking finalizer";
  if (!selects(job.spec.selector, pod.metadata.labels)) return "that the Job does not select";
  const wrong = templateMismatch(pod, job, facts.isIndexed);
  if (wrong !== null) return `that differs from its template in ${wrong}`;
  if (!facts.isIndexed) {
    const indexIn = ({ metadata }: Job["spec"]["template"]) => metadata?.annotations?.[JOB_INDEX_ANNOTATION];
    return indexIn(pod) === indexIn(job.spec.template) ? null : "with an index although the Job is not indexed";
  }
  const index = facts.indexOf(pod);
  if (index === null || !nextIndexes.includes(index))
    return `for index ${index}, but the next free indexes are [${nextIndexes.join(", ")}]`;
  const created = sync.sent.flatMap((one) => podCreated(one) ?? []);
  if (created.filter((one) => facts.indexOf(one) === index).length > 1) return `for index ${index} twice`;
  if (
    pod.spec.hostname !== `${job.metadata.name}-${index}` ||
    pod.metadata.labels?.[JOB_INDEX_ANNOTATION] !== `${index}`
  )
    return `whose hostname or label lacks its index ${index}`;
  // The API keeps 58 characters of a prefix, so a long name must leave room for the index (podGenerateNameWithIndex).
  const prefix = `${job.metadata.name.slice(0, 58 - `-${index}-`.length)}-${index}-`;
  if (pod.metadata.generateName !== prefix) return `whose name does not begin with ${prefix}`;
  return facts.limitsEachIndex ? violationOfCounts(facts, pod, index) : null;
}

function templateMismatch({ metadata, spec }: Pod, { spec: { template } }: Job, isIndexed: boolean): string | null {
  const { labels = {}, annotations = {}, finalizers = [] } = template.metadata ?? {};
  const { [JOB_INDEX_ANNOTATION]: _label, ...ownLabels } = labels;
  const own = Object.entries(annotations).filter(
    ([key]) => ![JOB_INDEX_ANNOTATION, FAILURES, IGNORED_FAILURES].includes(key),
  );
  const expected: Record<string, unknown> = { ...spec, ...template.spec };
  if (isIndexed) {
    expected["hostname"] = spec.hostname;
    for (const field of ["containers", "initContainers"] as const)
      if (template.spec[field]?.length)
        expected[field] = template.spec[field].map((one, i) => withIndexVariable(one, spec[field]?.[i]));
      else if (!spec[field]?.length) expected[field] = spec[field];
  }
  return (
    findMismatch("labels", { ...metadata.labels, ...ownLabels }, metadata.labels ?? {}) ??
    findMismatch("annotations", { ...metadata.annotations, ...Object.fromEntries(own) }, metadata.annotations ?? {}) ??
    findMismatch(
      "finalizers",
      finalizers,
      finalizers.filter((one) => metadata.finalizers?.includes(one)),
    ) ??
    findMismatch("spec", expected, spec)
  );
}

/** Adds the variable for the index to a container of the template, unless it has one. Its exact form is the pod's. */
function withIndexVariable(given: Container, actual: Container | undefined): unknown {
  const { env = [] } = given;
  const isVariable = (one: unknown) => (one as { readonly name: string } | undefined)?.name === JOB_INDEX_VARIABLE;
  if (env.some(isVariable)) return given;
  const last = actual?.env?.at(-1);
  const isRight = isVariable(last) && JSON.stringify(last).includes(JOB_INDEX_ANNOTATION);
  const fieldRef = { fieldPath: `metadata.labels['${JOB_INDEX_ANNOTATION}']` };
  return { ...given, env: [...env, isRight ? last : { name: JOB_INDEX_VARIABLE, valueFrom: { fieldRef } }] };
}

function violationOfCounts(facts: JobFacts, pod: Pod, index: number): string | null {
  const countsOf = (one: Pod, failures = 0, ignored = 0) =>
    `${numberIn(one, FAILURES) + failures} counted and ${numberIn(one, IGNORED_FAILURES) + ignored} ignored`;
  const after = facts.predecessorsOf(index).map((one) => (facts.counts(one) ? countsOf(one, 1) : countsOf(one, 0, 1)));
  if (pod.metadata.annotations?.[FAILURES] === undefined) return "without its number of failures";
  const right = after.length > 0 ? after : ["0 counted and 0 ignored"];
  return right.includes(countsOf(pod)) ? null : `with ${countsOf(pod)} failures, but index ${index} has ${right[0]}`;
}
