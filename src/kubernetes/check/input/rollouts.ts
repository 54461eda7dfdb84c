import { isObject } from "../../../../models/kernel/index.ts";
import type { HorizontalPodAutoscaler, KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import { ROLLOUT_HASH_LABEL } from "../../../../models/machinery/well-known.ts";
import { displayName, displayNameOf, type ObjectName, objectNameOf } from "../../cluster/driver/names.ts";
import { valueAt } from "../../cluster/manifests/documents.ts";
import { refusalOf } from "../../cluster/manifests/index.ts";
import { ignoredField } from "../findings/context.ts";
import type { Finding } from "../result.ts";
import type { LeftOut } from "./types.ts";

/**
 * Support for Argo Rollouts. A Rollout keeps its pods in ReplicaSets as a Deployment does, so a Deployment of the same
 * name stands in for it (argo-rollouts docs/features/specification.md).
 */

type Fields = Readonly<Record<string, unknown>>;

/** Marks a Deployment that stands in for a Rollout. */
const STAND_IN_ANNOTATION = "seatrial.dev/stands-in-for";

export function isRollout({ apiVersion, kind }: { readonly apiVersion?: string; readonly kind: string }): boolean {
  return kind === "Rollout" && apiVersion?.startsWith("argoproj.io/") === true;
}

/**
 * Returns whether a Deployment only stands in for an Argo Rollout. A patch for such a Deployment would match nothing in
 * the user's manifests.
 */
export function isStandIn({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[STAND_IN_ANNOTATION] !== undefined;
}

function fieldsAt(value: unknown, ...path: readonly string[]): Fields {
  const found = valueAt(value, ...path);
  return isObject(found) ? found : {};
}

/** The Deployment from which a Rollout takes its pod template, if it has none of its own. */
export function templateHolderOf(rollout: KubeObject): ObjectName | null {
  const { name } = fieldsAt(rollout, "spec", "workloadRef");
  return typeof name === "string" ? { ...objectNameOf(rollout), kind: "Deployment", name } : null;
}

export interface StandIns {
  /** Maps each original object to the object that replaces it. */
  readonly replaced: ReadonlyMap<KubeObject, KubeObject>;
  readonly leftOut: readonly LeftOut[];
  readonly notes: readonly Finding[];
}

/** Replaces Rollouts by Deployments, and points their autoscalers and Services to these. */
export function standInsFor(objects: readonly KubeObject[]): StandIns {
  const byName = new Map(objects.map((object) => [displayNameOf(object), object]));
  const replaced = new Map<KubeObject, KubeObject>();
  const leftOut: LeftOut[] = [];
  const notes: Finding[] = [];
  for (const rollout of objects.filter(isRollout)) {
    const holderName = templateHolderOf(rollout);
    const holder = holderName === null ? undefined : byName.get(displayName(holderName));
    const deployment = deploymentFor(rollout, holder);
    const namesake = byName.get(displayNameOf(deployment));
    const reason =
      holderName !== null && holder === undefined
        ? `its ${displayName(holderName)} is not among the manifests`
        : namesake !== undefined && namesake !== holder
          ? "a Deployment has the same name"
          : refusalOf(deployment);
    if (reason !== null) {
      leftOut.push({ object: rollout, reason, hasPods: true });
      continue;
    }
    replaced.set(rollout, deployment);
    notes.push(...notesOnStrategy(rollout));
    const isScaledDown = (fieldsAt(rollout, "spec", "workloadRef")["scaleDown"] ?? "never") !== "never";
    if (holder !== undefined && (isScaledDown || holder === namesake))
      leftOut.push({ object: holder, reason: "it holds the pod template of a Rollout", hasPods: false });
  }
  for (const object of replaced.size === 0 ? [] : objects) {
    const adapted = pointedToDeployment(object);
    if (adapted !== object) replaced.set(object, adapted);
  }
  return { replaced, leftOut, notes };
}

function deploymentFor(rollout: KubeObject, holder: KubeObject | undefined): KubeObject {
  const own = fieldsAt(rollout, "spec");
  const { selector, template } = { ...fieldsAt(holder, "spec"), ...own };
  const { replicas, minReadySeconds, progressDeadlineSeconds } = own;
  // A blue-green update starts all new pods before it ends an old one.
  const { maxSurge, maxUnavailable } =
    "blueGreen" in fieldsAt(own, "strategy")
      ? { maxSurge: "100%", maxUnavailable: 0 }
      : fieldsAt(own, "strategy", "canary");
  const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge, maxUnavailable } };
  const annotations = { ...rollout.metadata.annotations, [STAND_IN_ANNOTATION]: rollout.kind };
  const spec = { replicas, minReadySeconds, progressDeadlineSeconds, selector, template, strategy };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { ...rollout.metadata, annotations },
    spec,
  };
  // Drops the fields that are undefined.
  return JSON.parse(JSON.stringify(deployment)) as KubeObject;
}

function notesOnStrategy(rollout: KubeObject): readonly Finding[] {
  const note = (field: string, why: string) => [ignoredField(rollout, field, why)];
  if ("blueGreen" in fieldsAt(rollout, "spec", "strategy"))
    return note(
      "spec.strategy.blueGreen",
      "old pods end as new ones get ready, so a real rollout may fail fewer requests",
    );
  if ("steps" in fieldsAt(rollout, "spec", "strategy", "canary"))
    return note("spec.strategy.canary.steps", "a rollout goes on without pauses and analyses");
  return [];
}

function pointedToDeployment(object: KubeObject): KubeObject {
  if (object.kind === "HorizontalPodAutoscaler") {
    const { spec } = object as HorizontalPodAutoscaler;
    if (spec?.scaleTargetRef === undefined || !isRollout(spec.scaleTargetRef)) return object;
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: spec.scaleTargetRef.name };
    return { ...object, spec: { ...spec, scaleTargetRef } } as KubeObject;
  }
  if (object.kind !== "Service" || !(ROLLOUT_HASH_LABEL in fieldsAt(object, "spec", "selector"))) return object;
  const { [ROLLOUT_HASH_LABEL]: _, ...selector } = (object as Service).spec.selector ?? {};
  return { ...object, spec: { ...(object as Service).spec, selector } } as KubeObject;
}

const STRATEGIES = { Deployment: "strategy.rollingUpdate", Rollout: "strategy.canary" };

/**
 * Returns a copy of a result, or of a part of one, in which each object in `standIns` has the given kind: Rollout
 * instead of Deployment, or the reverse.
 */
export function renamedTo<T>(kind: keyof typeof STRATEGIES, value: T, standIns: readonly ObjectName[]): T {
  if (standIns.length === 0) return value;
  const before = kind === "Rollout" ? "Deployment" : "Rollout";
  const names = new Set(standIns.map((name) => displayName({ ...name, kind: before })));
  const inText = (text: string) =>
    text.replace(/\w+ ([a-z0-9-]+\/[a-z0-9.-]*[a-z0-9])/g, (all, name) => (names.has(all) ? `${kind} ${name}` : all));
  const renamed = (part: unknown, isOfStandIn: boolean): unknown => {
    if (typeof part === "string")
      return inText(isOfStandIn ? part.replaceAll(STRATEGIES[before], STRATEGIES[kind]) : part);
    if (Array.isArray(part)) return part.map((item) => renamed(item, isOfStandIn));
    if (!isObject(part)) return part;
    // The Deployment that holds a Rollout's template often has its name.
    const isIt = names.has(displayName(part as unknown as ObjectName)) && part["state"] !== "not simulated";
    const fields = Object.entries(part).map(([name, field]) => [name, renamed(field, isIt)]);
    return { ...Object.fromEntries(fields), ...(isIt ? { kind } : {}) };
  };
  return renamed(value, false) as T;
}
