/**
 * Converts autoscalers between the versions 1 and 2 (apis/autoscaling/v1/conversion.go). Version 1 has fields only for
 * the usage of CPU. It carries the rest as JSON in annotations, so that an update does not lose it.
 */

import { isObject } from "../../../../models/kernel/index.ts";
import { AUTOSCALER_ANNOTATION_PREFIX } from "../../../../models/machinery/well-known.ts";

type Loose = Readonly<Record<string, unknown>>;

const CARRIED = ["metrics", "current-metrics", "behavior", "conditions"] as const;
const DROPPED = [...CARRIED, "scale-down-tolerance", "scale-up-tolerance"].map(
  (name) => AUTOSCALER_ANNOTATION_PREFIX + name,
);

/**
 * For each type of metric source, its fields in autoscaling/v1, in Go's order, with their paths in autoscaling/v2. A
 * field marked `!` is never omitted.
 */
type Sources = Readonly<Record<string, string>>;

const SPECS: Sources = {
  object:
    "target=describedObject metricName=metric.name targetValue!=target.value selector=metric.selector averageValue=target.averageValue",
  pods: "metricName=metric.name targetAverageValue!=target.averageValue selector=metric.selector",
  resource: "name=name targetAverageUtilization=target.averageUtilization targetAverageValue=target.averageValue",
  containerResource:
    "name=name targetAverageUtilization=target.averageUtilization targetAverageValue=target.averageValue container=container",
  external:
    "metricName=metric.name metricSelector=metric.selector targetValue=target.value targetAverageValue=target.averageValue",
};

const STATUSES: Sources = {
  object:
    "target=describedObject metricName=metric.name currentValue!=current.value selector=metric.selector averageValue=current.averageValue",
  pods: "metricName=metric.name currentAverageValue!=current.averageValue selector=metric.selector",
  resource: "name=name currentAverageUtilization=current.averageUtilization currentAverageValue!=current.averageValue",
  containerResource:
    "name=name currentAverageUtilization=current.averageUtilization currentAverageValue!=current.averageValue container=container",
  external:
    "metricName=metric.name metricSelector=metric.selector currentValue!=current.value currentAverageValue=current.averageValue",
};

function fieldsOf(line: string) {
  return line.split(" ").map((field) => {
    const [name = "", path = ""] = field.split("=");
    return { name: name.replace("!", ""), path: path.split("."), zero: name.endsWith("!") ? "0" : undefined };
  });
}

/** Returns the value at a path, or undefined. Any step may have any type, because patches are converted too. */
function at(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((outer, name) => (isObject(outer) ? outer[name] : undefined), value);
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const fieldsIn = (value: unknown): Loose => (isObject(value) ? value : {});

function defined(object: Loose): Loose {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));
}

function convertedMetric(metric: unknown, sources: Sources, convert: (source: Loose, line: string) => Loose): Loose {
  const parts = Object.entries(sources).flatMap(([name, line]) => {
    const source = at(metric, name);
    return isObject(source) ? [[name, convert(source, line)]] : [];
  });
  return { type: at(metric, "type") ?? "", ...Object.fromEntries(parts) };
}

function sourceInV1(source: Loose, line: string): Loose {
  return Object.fromEntries(fieldsOf(line).map(({ name, path, zero }) => [name, at(source, ...path) ?? zero]));
}

function sourceInV2(source: Loose, line: string): Loose {
  const result: Record<string, unknown> = {};
  for (const { name, path, zero } of fieldsOf(line)) {
    const [outer = "", inner] = path;
    const value = source[name] ?? zero;
    if (value !== undefined)
      result[outer] = inner === undefined ? value : { ...fieldsIn(result[outer]), [inner]: value };
  }
  if (!line.includes("=target.")) return result;
  // Version 1 does not say which kind of target it has.
  const { value, ...averages } = fieldsIn(result["target"]);
  const isAverage = line === SPECS["object"] ? "averageValue" in averages : value === undefined;
  const type = "averageUtilization" in averages ? "Utilization" : isAverage ? "AverageValue" : "Value";
  return { ...result, target: defined({ type, value: isAverage && value === "0" ? undefined : value, ...averages }) };
}

/**
 * Applies `change` to the first letter of every field name, recursively. Go serialises an autoscaler's `behavior` from
 * a struct without JSON tags, so it writes capitalised names, and it reads names in either case.
 */
function withInitials(value: unknown, change: (initial: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => withInitials(item, change));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(entries.map(([name, field]) => [name.replace(/^./, change), withInitials(field, change)]));
}

function behaviorInV1(behavior: unknown): Loose {
  const rulesOf = (rules: unknown) =>
    isObject(rules)
      ? {
          StabilizationWindowSeconds: rules["stabilizationWindowSeconds"] ?? null,
          SelectPolicy: rules["selectPolicy"] ?? null,
          Policies: listOf(rules["policies"]).map((policy) => ({
            Type: at(policy, "type"),
            Value: at(policy, "value"),
            PeriodSeconds: at(policy, "periodSeconds"),
          })),
          Tolerance: rules["tolerance"] ?? null,
        }
      : null;
  return { ScaleUp: rulesOf(at(behavior, "scaleUp")), ScaleDown: rulesOf(at(behavior, "scaleDown")) };
}

function conditionInV1(condition: unknown): Loose {
  const { type, status, lastTransitionTime = null, reason, message } = fieldsIn(condition);
  return { type, status, lastTransitionTime, reason, message };
}

function cpuIn(metric: unknown, part: "target" | "current"): unknown {
  const isCpu = at(metric, "type") === "Resource" && at(metric, "resource", "name") === "cpu";
  return isCpu ? at(metric, "resource", part, "averageUtilization") : undefined;
}

/**
 * Returns an autoscaler whose conversion annotations are replaced by the entries of `carried`, as JSON. An
 * autoscaling/v1 object uses these annotations to keep the fields that only autoscaling/v2 has.
 */
function withCarried(object: Loose, carried: Loose): Loose {
  const { annotations: given, ...metadata } = fieldsIn(object["metadata"]);
  const own = Object.entries(fieldsIn(given)).filter(([name]) => !DROPPED.includes(name));
  const added = Object.entries(defined(carried)).map(([name, value]) => [
    AUTOSCALER_ANNOTATION_PREFIX + name,
    JSON.stringify(value),
  ]);
  if (added.length === 0 && own.length === Object.keys(fieldsIn(given)).length) return object;
  const all = [...own, ...added];
  return { ...object, metadata: all.length === 0 ? metadata : { ...metadata, annotations: Object.fromEntries(all) } };
}

export function toAutoscalerV1(object: Loose): Loose {
  const { metrics, behavior, ...spec } = fieldsIn(object["spec"]);
  const { currentMetrics, conditions, ...status } = fieldsIn(object["status"]);
  const unlessEmpty = (list: readonly unknown[]) => (list.length === 0 ? undefined : list);
  const others = listOf(metrics).filter((metric) => cpuIn(metric, "target") === undefined);
  const usages = (list: unknown, part: "target" | "current") => listOf(list).flatMap((one) => cpuIn(one, part) ?? []);
  const converted = defined({
    ...object,
    spec: defined({ ...spec, targetCPUUtilizationPercentage: usages(metrics, "target")[0] }),
    status:
      object["status"] &&
      defined({ ...status, currentCPUUtilizationPercentage: usages(currentMetrics, "current").at(-1) }),
  });
  return withCarried(converted, {
    metrics: unlessEmpty(others.map((metric) => convertedMetric(metric, SPECS, sourceInV1))),
    "current-metrics": unlessEmpty(listOf(currentMetrics).map((one) => convertedMetric(one, STATUSES, sourceInV1))),
    behavior: isObject(behavior) ? behaviorInV1(behavior) : undefined,
    conditions: unlessEmpty(listOf(conditions).map(conditionInV1)),
  });
}

/**
 * Returns the value that one of the conversion annotations carries. Returns undefined if the annotation is missing or
 * is not valid JSON.
 */
function carriedIn(object: Loose, name: (typeof CARRIED)[number]): unknown {
  try {
    return JSON.parse(String(at(object, "metadata", "annotations", AUTOSCALER_ANNOTATION_PREFIX + name)));
  } catch {
    return undefined;
  }
}

/** Converts an autoscaling/v1 object, or a patch of one, to autoscaling/v2. */
export function fromAutoscalerV1(object: Loose): Loose {
  const { targetCPUUtilizationPercentage: wanted, ...spec } = fieldsIn(object["spec"]);
  const { currentCPUUtilizationPercentage: used, ...status } = fieldsIn(object["status"]);
  const cpu = (part: Loose) => [{ type: "Resource", resource: { name: "cpu", ...part } }];
  const carried = (name: "metrics" | "current-metrics", sources: Sources) =>
    listOf(carriedIn(object, name)).map((metric) => convertedMetric(metric, sources, sourceInV2));
  const target = wanted === undefined ? [] : cpu({ target: { type: "Utilization", averageUtilization: wanted } });
  const metrics = [...carried("metrics", SPECS), ...target];
  const [usage = []] = [
    carried("current-metrics", STATUSES),
    used === undefined || used === null ? [] : cpu({ current: { averageUtilization: used } }),
  ].filter((list) => list.length > 0);
  const behavior = fieldsIn(withInitials(carriedIn(object, "behavior"), (initial) => initial.toLowerCase()));
  const conditions = listOf(carriedIn(object, "conditions"));
  const completed = (name: string, rest: Loose, more: Readonly<Record<string, object>>) => {
    const added = Object.entries(more).filter(([, value]) => Object.keys(value).length > 0);
    return isObject(object[name]) || added.length > 0 ? { [name]: { ...rest, ...Object.fromEntries(added) } } : {};
  };
  return {
    ...withCarried(object, {}),
    ...completed("spec", spec, { metrics, behavior }),
    ...completed("status", status, { currentMetrics: usage, conditions }),
  };
}
