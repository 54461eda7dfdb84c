/** Compares a response of the model with a recorded answer of kube-apiserver. */
import { isObject } from "../../../models/kernel/index.ts";
import type { ApiResponse, Status } from "../../../models/machinery/api.ts";
import { structOfKind } from "../../../models/machinery/types/index.ts";
import { LAST_APPLIED_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { same } from "../../cluster/objects.ts";
import { merged } from "../kinds/evaluate.ts";
import type { Value } from "../kinds/shape.ts";
import { areAlike, type Edit, edited, pointerTo, valueAt, withDefaults } from "./edits.ts";
import type { Answer } from "./table.ts";

/** Stands for a value that each server chooses for itself, such as an address or a time. */
export const ANY = "<any>";

/** Each pattern is matched against a kind and a JSON pointer, as in `Pod/spec/priority`. */
const anyOf = (...patterns: readonly RegExp[]) => new RegExp(patterns.map(({ source }) => source).join("|"));

/** The fields that are neither recorded nor compared. Other properties check them. */
export const NOT_RECORDED = anyOf(
  /^\w+\/metadata\/(uid|creationTimestamp|resourceVersion|managedFields)$/,
  /^CertificateSigningRequest\/spec\/(username|uid|groups|extra)$/,
  // The real server writes these a moment later, and the model at once.
  /^CustomResourceDefinition\/status\/(acceptedNames|conditions)$/,
  /^APIService\/status$/,
);

/** The fields that admission takes from the default classes of the cluster. */
const FROM_CLASSES = /^Pod\/spec\/(priority|priorityClassName|preemptionPolicy)$/;
const CLASS_OF_CLAIM = "PersistentVolumeClaim/spec/storageClassName";

/**
 * The fields that the model adds only for clients over HTTP, because none of its components reads them, or because it
 * allocates nothing for a scenario's dry run.
 */
const FIELDS_OVER_HTTP = anyOf(
  /\/(iscsi\/iscsiInterface|rbd\/(pool|user|keyring)|scaleIO\/(storageMode|fsType))$/,
  /\/(azureDisk\/(cachingMode|fsType|readOnly|kind)|hostPath\/type|image\/pullPolicy)$/,
  /\/(grpc\/service|fileKeyRef\/optional|spec\/serviceAccount)$/,
  /\/(lastTransitionTime|lastUpdateTime|lastPhaseTransitionTime|timeAdded)$/,
  /^Service\/spec\/(clusterIPs?|ipFamilies|ipFamilyPolicy|healthCheckNodePort|ports\/\d+\/nodePort)$/,
  /^(Node\/spec\/podCIDRs?|EndpointSlice\/ports\/\d+\/name|DaemonSet\/metadata\/annotations)$/,
  /^Job\/metadata\/labels\/.*(job-name|controller-uid)$/,
);

/** The causes that the model reports only to clients over HTTP, by kind. */
const CAUSES_OVER_HTTP: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: "spec.scaleTargetRef.apiVersion Invalid",
  Job: "metadata.labels Invalid",
};

/** Returns the causes of a refusal as the table lists them. */
export function causesOf({ details }: Status): readonly string[] {
  const causes = (details?.causes ?? []).map(
    ({ field = "", reason = "" }) => `${field} ${reason.replace("FieldValue", "")}`,
  );
  return [...new Set(causes)].sort();
}

/** A request with its recorded answer. */
export interface Example {
  /** The new object, or the stored object with the patch applied. */
  readonly asked: Value;
  /** For a new object: the defaults of its kind's sample. The answer is an edit of the object with these defaults. */
  readonly defaults?: Edit;
  readonly answer: Answer;
}

/**
 * Describes how a response differs from the recorded answer, or returns null. Refusals other than as invalid or
 * malformed never differ, because quotas, faults and existing objects cause them.
 *
 * @param isOverHttp whether the response is one to a client over HTTP, which must have every field and cause
 */
export function differenceFrom(example: Example, response: ApiResponse, isOverHttp = false): string | null {
  const { asked, defaults = {}, answer } = example;
  const status = response.kind === "status" ? response.status : null;
  if (status !== null && status.code !== 400 && status.code !== 422) return null;
  const given = status === null ? "with success" : `with a refusal (${status.message})`;
  // The server looks for an object of the same name only if the new one is valid.
  if (answer === 409) return status === null ? null : `${given}, although kube-apiserver finds it valid`;
  if (typeof answer === "number") return status === null ? `${given}, although kube-apiserver answers ${answer}` : null;
  if (Array.isArray(answer)) {
    const due = answer.filter((cause) => isOverHttp || cause !== CAUSES_OVER_HTTP[asked.kind]);
    const causes = status === null ? [] : causesOf(status);
    if (same(causes, answer) || (same(causes, due) && (status === null || due.length > 0))) return null;
    const own = status === null ? given : `with a refusal for [${causes.join(", ")}]`;
    return `${own}, although kube-apiserver refuses it for [${answer.join(", ")}]`;
  }
  if (response.kind !== "object") return `${given}, although kube-apiserver accepts it`;
  const isAllowed: Allowance = (path, given) => {
    if (FROM_CLASSES.test(path)) return true;
    if (valueAt(asked, path.slice(asked.kind.length)) !== undefined) return false;
    return path === CLASS_OF_CLAIM || (!isOverHttp && isOnlyOverHttp(path, given));
  };
  const difference = objectDifference(
    edited(withDefaults(asked, defaults), answer as Edit),
    response.object,
    isAllowed,
  );
  return difference === null ? null : `with an object in which ${difference}`;
}

/** Whether a stored object is the recorded one, apart from its status and the annotation of `kubectl apply`. */
export function isRecordedObject(recorded: Value, stored: Value): boolean {
  const plain = merged(stored, { metadata: { annotations: { [LAST_APPLIED_ANNOTATION]: null } } });
  const isAllowed: Allowance = (path, given) =>
    path === `${recorded.kind}/status` ||
    (isOnlyOverHttp(path, given) && valueAt(recorded, path.slice(recorded.kind.length)) !== ANY);
  return objectDifference(recorded, plain, isAllowed) === null;
}

/** Says whether the model's value of a field may differ from the real one. */
type Allowance = (path: string, given: Value) => boolean;

const isOnlyOverHttp: Allowance = (path, given) => given === undefined && FIELDS_OVER_HTTP.test(path);

/** Whether a value has nothing but Go's zero values. That of a quantity is "0". */
function isZero(value: Value): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isObject(value) ? Object.values(value).every(isZero) : !value || value === "0";
}

/** Describes the first field in which the model's object differs from the real one, or returns null. */
function objectDifference(real: Value, model: Value, isAllowed: Allowance): string | null {
  const isBuiltIn = structOfKind(real.apiVersion, real.kind) !== undefined;
  const compare = (due: Value, given: Value, path: string): string | null => {
    if (same(due, given) || (due === ANY && !isZero(given)) || NOT_RECORDED.test(path) || isAllowed(path, given))
      return null;
    if (due === undefined && isBuiltIn && isZero(given)) return null;
    if (!areAlike(due, given)) {
      const [own, other] = [given, due].map((value) => JSON.stringify(value) ?? "nothing");
      return `${path.slice(real.kind.length)} is ${own}, where kube-apiserver has ${other}`;
    }
    for (const step of Object.keys({ ...due, ...given })) {
      const found = compare(due[step], given[step], pointerTo(path, step));
      if (found !== null) return found;
    }
    return null;
  };
  return compare(real, model, real.kind);
}
