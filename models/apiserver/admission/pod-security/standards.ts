/** The standards that the labels of a namespace ask for (pod-security-admission api/helpers.go). */
import type { StringMap } from "../../../machinery/kinds/index.ts";
import { POD_SECURITY_LABEL_PREFIX } from "../../../machinery/well-known.ts";
import { type Errors, invalid } from "../../kinds/fields.ts";
import { BASELINE } from "./baseline.ts";
import type { CheckedPod, Violation } from "./pod.ts";
import { restrictedChecks } from "./restricted.ts";

/** The Pod Security levels, from the weakest to the strictest. */
export const LEVELS: readonly string[] = ["privileged", "baseline", "restricted"];

export interface Standard {
  readonly level: string;
  /** The version of the Pod Security Standard: `latest`, or a Kubernetes version such as `v1.30`. */
  readonly version: string;
}

export interface Policy {
  readonly enforce: Standard;
  readonly warn: Standard;
  /** The validation errors of the namespace's Pod Security labels, including the audit labels. */
  readonly errors: Errors;
}

/**
 * Parses the Pod Security labels of a namespace. An invalid label makes the policy enforce the strictest standard. If
 * `warn` has no label of its own, it follows `enforce`.
 */
export function policyOf(labels: StringMap = {}): Policy {
  const errors: Errors = [];
  const read = (name: string, isValid: (value: string) => boolean, detail: string, fallback: string) => {
    const key = POD_SECURITY_LABEL_PREFIX + name;
    const value = labels[key];
    if (value === undefined || isValid(value)) return value;
    errors.push(invalid(`metadata.labels[${key}]`, value, detail));
    return fallback;
  };
  const mode = (name: string, fallback: string) => ({
    level: read(name, (value) => LEVELS.includes(value), `must be one of ${LEVELS.join(", ")}`, fallback),
    version: read(`${name}-version`, (value) => VERSION.test(value), 'must be "latest" or "v1.x"', "latest"),
  });
  const { level = "privileged", version = "latest" } = mode("enforce", "restricted");
  mode("audit", "privileged");
  const warn = mode("warn", "privileged");
  const follows = warn.level === undefined && level === labels[`${POD_SECURITY_LABEL_PREFIX}enforce`];
  return {
    enforce: { level, version },
    warn: {
      level: follows ? level : (warn.level ?? "privileged"),
      version: warn.version ?? (follows ? version : "latest"),
    },
    errors,
  };
}

const VERSION = /^(latest|v1\.(0|[1-9]\d*))$/;

export function violationsOf({ level, version }: Standard, pod: CheckedPod): readonly Violation[] {
  if (level === "privileged") return [];
  const minor = version === "latest" ? Number.POSITIVE_INFINITY : Number(version.slice("v1.".length));
  const checks = level === "baseline" ? Object.values(BASELINE) : restrictedChecks(minor);
  return checks.flatMap((check) => check(pod, minor) ?? []);
}
