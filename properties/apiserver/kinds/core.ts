/** Validation rules for core kinds and budgets (kubernetes pkg/apis/core/validation, pkg/apis/policy/validation). */
import { containersOf, mayRestartAll, restartsAfter } from "../../cluster/containers.ts";
import { quantityOf, same } from "../../cluster/objects.ts";
import { type KindRules, map, object, required, rule, type Shape, type Value } from "./shape.ts";
import { anything, flag, isSubdomain, METADATA, notNegative, onlyMetadata, text } from "./values.ts";

const BASE64 = /^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}[A-Za-z\d+/=]=)?$/;
const fileName = rule(
  "must be a file name",
  (key) => /^[-\w.]{1,253}$/.test(key) && key !== "." && !key.startsWith(".."),
);

export const CONFIG_MAP: KindRules = {
  apiVersion: "v1",
  kind: "ConfigMap",
  isComplete: true,
  shape: object(
    {
      apiVersion: anything,
      kind: anything,
      metadata: required(
        object({
          name: required(text(rule("must be a DNS subdomain", isSubdomain))),
          namespace: anything,
          ...METADATA,
        }),
      ),
      data: map(fileName, text()),
      binaryData: map(fileName, text(rule("must be base64", (value) => BASE64.test(value)))),
      immutable: flag,
    },
    rule("must not have a key twice", ({ data = {}, binaryData = {} }) =>
      Object.keys(data).every((key) => !(key in binaryData)),
    ),
  ),
  changes: [
    rule(
      "must not change once it is immutable",
      (now, old) =>
        !old.immutable ||
        (now.immutable === true && ["data", "binaryData"].every((name) => same(now[name] ?? {}, old[name] ?? {}))),
    ),
  ],
};

/** Returns the rule that a spec field cannot change once it is set. */
function setOnce(name: string, value: string) {
  return rule(`must keep its ${name}`, ({ spec }, old) => !old.spec?.[name] || spec?.[name] === old.spec[name], {
    spec: { [name]: value },
  });
}

export const NODE: KindRules = {
  apiVersion: "v1",
  kind: "Node",
  shape: onlyMetadata,
  changes: [setOnce("podCIDR", "192.0.2.0/24"), setOnce("providerID", "other")],
};

/**
 * Returns container statuses with the given state, for test patches of a pod's status. There is one for each container
 * name in use: `a` in the examples of pods, and `main` in generated workloads.
 */
const states = (state: object) =>
  ["a", "main"].map((name) => ({ name, image: "a:1", imageID: "", ready: false, restartCount: 0, state }));

/** Whether every container that has terminated permanently is still reported as terminated in the new status. */
function staysEnded({ spec, status = {} }: Value, old: Value, list: string): boolean {
  return (old.status?.[list] ?? []).every(({ name, state }: Value) => {
    const now = status[list]?.find((one: Value) => one.name === name)?.state;
    const container = containersOf(spec).find((one) => one.name === name);
    if (state?.terminated === undefined || now === undefined || now.terminated !== undefined) return true;
    return (
      mayRestartAll(spec) || (container !== undefined && restartsAfter(spec, container, state.terminated.exitCode))
    );
  });
}

export const POD: KindRules = {
  apiVersion: "v1",
  kind: "Pod",
  shape: onlyMetadata,
  statusChanges: [
    rule(
      "must not revive a container that does not restart",
      (pod, old) => staysEnded(pod, old, "containerStatuses") && staysEnded(pod, old, "initContainerStatuses"),
      { status: { containerStatuses: states({ running: {} }) } },
    ),
  ],
};

const size: Shape = {
  ...anything,
  rules: [
    rule("must be a quantity", (value) => /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+|[numkMGTPE]|[KMGTPE]i)?$/.test(value)),
    rule("must be positive", (value) => quantityOf(value) > 0),
  ],
};
const amountOf = ({ spec }: Value) => quantityOf(spec.resources.requests.storage);
const holding = (name: string, shape: Shape) => required(object({ [name]: shape }));

export const CLAIM: KindRules = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  shape: object({
    ...onlyMetadata.fields,
    spec: holding("resources", holding("requests", holding("storage", required(size)))),
  }),
  changes: [
    rule(
      "must keep its size until it is bound",
      (claim, old) => amountOf(claim) === amountOf(old) || old.status?.phase === "Bound",
    ),
    rule(
      "must not request less than it has",
      (claim, old) =>
        amountOf(claim) === amountOf(old) ||
        amountOf(claim) >= quantityOf(old.status?.capacity?.storage ?? old.spec.resources.requests.storage),
    ),
  ],
};

export const BUDGET: KindRules = {
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  shape: onlyMetadata,
  statusChanges: [notNegative("disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods")],
};
