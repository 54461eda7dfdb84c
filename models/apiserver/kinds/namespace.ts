import type { Namespace } from "../../machinery/kinds/index.ts";
import { NAMESPACE_NAME_LABEL as NAME_LABEL } from "../../machinery/well-known.ts";
import type { KindRules } from "./base.ts";
import { type Errors, invalid } from "./fields.ts";
import { mapped } from "./fill.ts";
import { validateFinalizerName } from "./meta.ts";
import { dnsLabel } from "./names.ts";

export const NAMESPACE: KindRules<Namespace> = {
  name: dnsLabel,
  defaults: namespaceDefaults,
  create: (namespace) => newNamespace(namespaceDefaults(namespace)),
  // Only the subresource `finalize` can change the finalizers of the spec (core/namespace strategy PrepareForUpdate).
  update: (namespace, old) => (old.spec === undefined ? namespace : { ...namespace, spec: old.spec }),
  validate: ({ spec }, errors) => {
    for (const finalizer of spec?.finalizers ?? []) validateFinalizerName(finalizer, "spec.finalizers", errors);
  },
  validateSentStatus: validatePhase,
  subresources: {
    finalize: {
      update: (namespace, { status }) => (status === undefined ? namespace : { ...namespace, status }),
      validate: ({ spec }, _old, errors) =>
        (spec?.finalizers ?? []).forEach((finalizer, index) => {
          validateFinalizerName(finalizer, `spec.finalizers[${index}]`, errors);
        }),
    },
  },
  fields: ({ status }) => ({ "status.phase": status?.phase ?? "" }),
};

/** Adds the label that contains the namespace's own name (core/v1 SetDefaults_Namespace). */
function namespaceDefaults(namespace: Namespace): Namespace {
  const { name } = namespace.metadata;
  if (!name || namespace.metadata.labels?.[NAME_LABEL] === name) return namespace;
  return mapped(namespace, "metadata", (metadata) => ({
    ...metadata,
    labels: { ...metadata.labels, [NAME_LABEL]: name },
  }));
}

/**
 * Gives a new namespace the phase Active and the `kubernetes` finalizer, which keeps it until its content is deleted
 * (core/namespace strategy PrepareForCreate).
 */
function newNamespace(namespace: Namespace): Namespace {
  const finalizers = namespace.spec?.finalizers ?? [];
  const spec = finalizers.includes("kubernetes") ? { finalizers } : { finalizers: [...finalizers, "kubernetes"] };
  return { ...namespace, spec, status: { phase: "Active" } };
}

/**
 * Checks that a namespace's phase is Terminating if it has a deletion timestamp, and Active otherwise (core/validation
 * ValidateNamespaceStatusUpdate).
 */
function validatePhase({ metadata, status }: Namespace, _old: Namespace, errors: Errors): void {
  const [phase, state] = metadata.deletionTimestamp === undefined ? ["Active", "empty"] : ["Terminating", "not empty"];
  if ((status?.phase ?? "Active") !== phase)
    errors.push(invalid("status.Phase", status?.phase, `may only be '${phase}' if \`deletionTimestamp\` is ${state}`));
}
