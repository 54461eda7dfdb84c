/** Classifies resources by their names (kubernetes pkg/apis/core/v1/helper/helpers.go). */

/** Whether a resource is native: its name has no domain, or one ending in kubernetes.io (IsNativeResource). */
function isNativeResource(name: string): boolean {
  return !name.includes("/") || name.includes("kubernetes.io/");
}

/**
 * Whether a resource is an extended one: its name has a domain other than kubernetes.io, and lacks the quota prefix
 * `requests.` (IsExtendedResourceName).
 */
export function isExtendedResource(name: string): boolean {
  return !isNativeResource(name) && !name.startsWith("requests.");
}

/**
 * Whether a resource is a scalar one, which is counted but is not CPU, memory or storage: for example an extended
 * resource or huge pages (pkg/scheduler/util, IsScalarResourceName).
 */
export function isScalarResource(name: string): boolean {
  return (
    isExtendedResource(name) ||
    name.startsWith("hugepages-") ||
    name.includes("kubernetes.io/") ||
    name.startsWith("attachable-volumes-")
  );
}
