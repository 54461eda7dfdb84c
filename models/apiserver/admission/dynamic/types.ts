/** The types of admissionregistration.k8s.io/v1, and the interface that dynamic admission needs from the API server. */
import type { ApiRequest, ResourceName, ReviewCall, ReviewOutcome, Status } from "../../../machinery/api.ts";
import type { Json, KubeObject, LabelSelector } from "../../../machinery/kinds/index.ts";
import type { FieldType } from "../../../machinery/types/index.ts";
import type { ClientConfig } from "../../kinds/custom/schema.ts";
import type { AdmissionContext } from "../../strategy.ts";
import type { Condition, Expressions, Variable } from "./expressions.ts";

export type Phase = "mutating" | "validating";
export type Operation = "CREATE" | "UPDATE" | "DELETE";

export const GROUP = "admissionregistration.k8s.io";

/** The names of the webhook configuration, policy and binding resources for each admission phase. */
export const REGISTERED = {
  mutating: {
    webhooks: `mutatingwebhookconfigurations.${GROUP}`,
    policies: `mutatingadmissionpolicies.${GROUP}`,
    bindings: `mutatingadmissionpolicybindings.${GROUP}`,
  },
  validating: {
    webhooks: `validatingwebhookconfigurations.${GROUP}`,
    policies: `validatingadmissionpolicies.${GROUP}`,
    bindings: `validatingadmissionpolicybindings.${GROUP}`,
  },
} as const;

const ALL_REGISTERED: ReadonlySet<ResourceName> = new Set(Object.values(REGISTERED).flatMap(Object.values<string>));

export function isRegistration(resource: ResourceName): boolean {
  return ALL_REGISTERED.has(resource);
}

/**
 * The names of the admission plugins that run policies and webhooks, for the mutating and the validating phase. A
 * cluster's settings disable the plugins by these names.
 */
export const PLUGINS = {
  mutating: { policies: "MutatingAdmissionPolicy", webhooks: "MutatingAdmissionWebhook" },
  validating: { policies: "ValidatingAdmissionPolicy", webhooks: "ValidatingAdmissionWebhook" },
} as const;

export interface Rule {
  readonly operations?: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly apiVersions?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly scope?: string;
}

export interface Selectors {
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
  readonly matchPolicy?: "Exact" | "Equivalent";
}

export interface MatchResources extends Selectors {
  readonly resourceRules?: readonly Rule[];
  readonly excludeResourceRules?: readonly Rule[];
}

/** The fields that admission webhooks and admission policies have in common. */
export interface Hook {
  readonly failurePolicy?: "Fail" | "Ignore";
  readonly matchConditions?: readonly Condition[];
  readonly reinvocationPolicy?: "Never" | "IfNeeded";
}

export interface Webhook extends Hook, Selectors {
  readonly name: string;
  readonly clientConfig: ClientConfig;
  readonly rules?: readonly Rule[];
  readonly timeoutSeconds?: number;
  readonly admissionReviewVersions?: readonly string[];
}

export interface WebhookConfiguration extends KubeObject {
  readonly webhooks?: readonly Webhook[];
}

export interface Validation {
  readonly expression: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly reason?: string;
}

export interface Mutation {
  readonly applyConfiguration?: { readonly expression: string };
  readonly jsonPatch?: { readonly expression: string };
}

/** A validating or a mutating policy. */
export interface Policy extends KubeObject {
  readonly spec: Hook & {
    readonly paramKind?: { readonly apiVersion: string; readonly kind: string };
    readonly matchConstraints?: MatchResources;
    readonly variables?: readonly Variable[];
    readonly validations?: readonly Validation[];
    readonly auditAnnotations?: readonly { readonly key: string; readonly valueExpression: string }[];
    readonly mutations?: readonly Mutation[];
  };
  readonly status?: { readonly observedGeneration?: number };
}

export interface PolicyBinding extends KubeObject {
  readonly spec: {
    readonly policyName: string;
    readonly paramRef?: {
      readonly name?: string;
      readonly namespace?: string;
      readonly selector?: LabelSelector;
      readonly parameterNotFoundAction?: "Allow" | "Deny";
    };
    readonly matchResources?: MatchResources;
    readonly validationActions?: readonly string[];
  };
}

/** A change to an object, as an admission webhook or policy sees it. */
export interface Change {
  readonly operation: Operation;
  readonly request: ApiRequest;
  /** The new object, or null for a deletion. */
  readonly object: KubeObject | null;
  /** The stored object before the change, or null for a create. */
  readonly old: KubeObject | null;
  /** The API version of the resource in which a rule has matched. Defaults to the version of the request. */
  readonly apiVersion?: string;
}

/** A webhook call that must be answered before a request can continue. */
export interface Asking {
  /** The key under which the request looks up the webhook's response. */
  readonly key: string;
  readonly call: ReviewCall;
  /** Returns the review object that is sent to the webhook, given the id of the call. */
  review(id: string): Json;
}

/** The reason why admission stops a request: it is rejected, or it must wait for a webhook call. */
export type Halt =
  { readonly kind: "refused"; readonly status: Status } | { readonly kind: "ask"; readonly ask: Asking };

export type Outcome<T> = { readonly kind: "passed"; readonly value: T } | Halt;

export function passed<T>(value: T): Outcome<T> {
  return { kind: "passed", value };
}

export function refused(status: Status): Halt {
  return { kind: "refused", status };
}

/** The services that the API server provides to webhooks and policies during the admission of one request. */
export interface Host {
  readonly context: AdmissionContext;
  readonly expressions: Pick<Expressions, "evaluator">;
  /** All versions in which the resource is served. */
  readonly versions: readonly string[];
  /** Returns the schema type that determines how a patch is merged into an object. */
  typeOf(object: KubeObject): FieldType;
  convert(resource: ResourceName, object: KubeObject, apiVersion: string): Outcome<KubeObject>;
  /** Returns a patched object with its defaults applied, or an error message if it is not an object of its kind. */
  complete(patched: Json, before: KubeObject): KubeObject | string;
  /**
   * Returns the webhook response that was recorded under `key`. If there is none yet, returns the call that must be
   * made first.
   */
  ask(key: string, call: ReviewCall, review: (uid: string) => Json): Outcome<Answered>;
}

export interface Answered {
  readonly uid: string;
  readonly outcome: ReviewOutcome;
}

/** The pure functions that policies and webhooks need from outside the models. */
export interface AdmissionLibraries {
  readonly expressions: Expressions;
  /** Returns the API versions of a built-in resource, or an empty list if it has only one. */
  versionsOf(resource: ResourceName): readonly string[];
  /** Converts an object of a built-in resource with several versions to `apiVersion`. */
  convert(resource: ResourceName, object: KubeObject, apiVersion: string): KubeObject;
}
