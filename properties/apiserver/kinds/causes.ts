/**
 * Determines the field at which the API reports a validation error (kubernetes api-conventions, Response Status Kind:
 * `details.causes`).
 */

/**
 * The cases in which upstream's validation reports another field than the invalid one, as a pattern for the invalid
 * field's path and its replacement. Upstream may omit an index or a path segment, use the names of its internal types,
 * or report a neighbouring field. The sources are those cited with each kind's rules.
 */
const REPORTED_AT: readonly (readonly [error: RegExp, field: string])[] = [
  [/(fieldRef)\.(fieldPath|apiVersion)$/, "$1"],
  [/\b(resizePolicy|httpHeaders|accessModes|scopes|finalizers|volumeLifecycleModes)\[\d+\].*/, "$1"],
  [/\b(envFrom)\[\d+\]$/, "$1"],
  [/\b(volumeMounts)\[\d+\](?!\.(name|mountPath)$)/, "$1"],
  [/\b(ownerReferences|scopeSelector\.matchExpressions)\[\d+\]/, "$1"],
  [/\b(downwardAPI)\.items\[.*/, "$1"],
  [/\b(projected)\.sources(\[\d+\]\.serviceAccountToken\.path)?$/, "$1"],
  [/\b(sleep|os|strategy|updateStrategy|capacity|schedulingGates\[\d+\]|options\[\d+\])\.\w+$/, "$1"],
  [/\b(labels|overhead)\[.*/, "$1"],
  [/^overhead\.podFixed/, "overhead.limits"],
  [/resourceRules\[\d+\]\.operations.*/, "resourceRules.operations"],
  [/initiatorName$/, "initiatorname"],
  [/gcePersistentDisk/, "persistentDisk"],
  [/csi\.nodePublishSecretRef/, "csi"],
  [/(tolerations\[\d+\])\.value$/, "$1.operator"],
  [/namespaces\[\d+\]$/, "namespace"],
  [/template\.metadata\./, "template."],
  [/^spec\.selector$/, "spec.template.metadata.labels"],
  [/^spec\.volumeClaimTemplates\[\d+\]\.metadata.*/, "spec.template.spec.volumes"],
  [/loadBalancerSourceRanges/, "LoadBalancerSourceRanges"],
  [/^spec\.(clusterIP|podCIDR)$/, "spec.$1s"],
  [/([bB]ackend)\.service\.port$/, "$1"],
  [/^spec\.resources\.requests.*/, "spec.resources[storage]"],
  [/^spec\.taints/, "metadata.taints"],
  [/\.topologyKeys.*/, ""],
  [/webhook\.clientConfig/, "webhookClientConfig"],
  [/webhook\.clientConfig\.service\.name$/, "webhookClientConfig.service.namespace"],
  [/webhook\.clientConfig\.service\.namespace$/, "webhookClientConfig.service.name"],
  [/(\]\.clientConfig\.service)\.name$/, "$1.namespace"],
  [/(\]\.clientConfig\.service)\.namespace$/, "$1.name"],
  [/webhook\.conversionReviewVersions/, "conversionReviewVersions"],
  // Settings that all versions of a CustomResourceDefinition share are validated once, and reported directly under
  // `spec`.
  [/^spec\.versions\[0\]\.schema/, "spec.validation"],
  [/^spec\.versions\[0\]\.(additionalPrinterColumns\[\d+\])\.jsonPath/, "spec.$1.JSONPath"],
  [/^spec\.versions\[0\]\.(subresources|additionalPrinterColumns|selectableFields)/, "spec.$1"],
  [/^spec\.versions\[0\]$/, "spec"],
  // A value that fits none of the alternatives of a schema has no path.
  [/^spec$/, "<nil>"],
];

const stepsOf = (path: string) => `${path.replace(/\[(.*?)\]/g, ".$1")}.`;

/** Whether one of the reported fields is the invalid field at `path`, or a part of it. */
export function namesErrorPath(fields: readonly string[], path: string): boolean {
  const isNamed = (due: string) => fields.some((field) => stepsOf(field).startsWith(stepsOf(due)));
  if (path === "") return fields.length > 0;
  return isNamed(path) || REPORTED_AT.some(([error, field]) => error.test(path) && isNamed(path.replace(error, field)));
}
