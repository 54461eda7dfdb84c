/**
 * The validation and defaulting rules for the spec of a pod or a pod template (kubernetes pkg/apis/core/validation,
 * ValidatePodSpec; pkg/apis/core/v1/defaults.go).
 */

import { containersOf } from "../../cluster/containers.ts";
import { computeList, container, resources } from "./containers.ts";
import { OPTION_FIELDS, OPTION_RULES } from "./pod-options.ts";
import { SCHEDULING_FIELDS } from "./scheduling.ts";
import { podSecurity, SECURITY_RULES } from "./security.ts";
import {
  briefly,
  extended,
  list,
  object,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  annotations,
  between,
  dnsLabel,
  flag,
  main,
  notEmpty,
  oneOf,
  qualifiedName,
  someLabels,
  statedIn,
  subdomain,
  text,
  unique,
} from "./values.ts";
import { VOLUME_RULES, volume } from "./volumes.ts";

const other = { name: "b", image: "a:1" };
const onPort = (one: object, more: object = {}) => ({ ...one, ports: [{ containerPort: 80, hostPort: 80, ...more }] });

function sharesNoHostPort(containers: readonly Value[]): boolean {
  const ports = containers.flatMap(({ ports = [] }) => ports).filter(({ hostPort }) => hostPort);
  return (
    new Set(ports.map(({ protocol, hostIP = "", hostPort }) => `${protocol} ${hostIP} ${hostPort}`)).size ===
    ports.length
  );
}

const probed = { readinessProbe: { tcpSocket: { port: 80 } } };
const initContainer = withRules(
  container,
  rule(
    "must be a sidecar if it has probes or hooks",
    (one) =>
      one.restartPolicy === "Always" ||
      statedIn(one, ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle"]) === 0,
  ),
);
const sleeping = (seconds: number) => ({ containers: [{ ...main, lifecycle: { preStop: { sleep: { seconds } } } }] });

/**
 * Returns the shape of a pod spec. `mounts` says whether every volume mount must name a volume in the spec; that is not
 * so in a StatefulSet, which gets more volumes from its claim templates.
 */
export function podSpec(mounts = true): Shape {
  return object(
    { containers: [main], volumes: [{ name: "data" }] },
    {
      containers: required(
        list(
          container,
          notEmpty,
          rule(
            "must not share a host port",
            sharesNoHostPort,
            ...[{}, { protocol: "UDP" }, { hostIP: "127.0.0.1" }].map((more) => [onPort(main), onPort(other, more)]),
          ),
        ),
      ),
      initContainers: list(
        briefly(
          { ...initContainer, sample: other },
          ...[{ image: null }, { resources: { limits: { cpu: "1" } } }, probed, { ...probed, restartPolicy: "Always" }],
          ...[{ lifecycle: {} }, { restartPolicy: "Always", readinessProbe: {} }],
        ),
        rule(
          "must not repeat a host port in one container",
          (all) => all.every((one: Value) => sharesNoHostPort([one])),
          [onPort(other), onPort({ ...other, name: "c" })],
          [{ ...other, ports: [1, 2].map((containerPort) => ({ containerPort, hostPort: 80 })) }],
        ),
      ),
      volumes: list(
        volume,
        unique("a name", ({ name }) => name, [{ name: "a" }, { name: "a" }]),
      ),
      restartPolicy: withDefault(oneOf("Never", "Always", "OnFailure"), "Always"),
      dnsPolicy: withDefault(oneOf("Default", "ClusterFirst", "ClusterFirstWithHostNet", "None"), "ClusterFirst"),
      schedulerName: withDefault(text("other"), "default-scheduler"),
      securityContext: withDefault(podSecurity, {}),
      terminationGracePeriodSeconds: withDefault(
        { ...between(0), rules: [rule("may be negative", () => true, -1)] },
        30,
      ),
      activeDeadlineSeconds: between(1, 2 ** 31 - 1),
      serviceAccountName: subdomain,
      nodeName: subdomain,
      hostname: dnsLabel,
      subdomain: dnsLabel,
      hostNetwork: flag,
      enableServiceLinks: { ...flag, sample: false },
      priorityClassName: extended(briefly({ ...subdomain, sample: "system-node-critical" }, "A")),
      resources: briefly(
        resources,
        { limits: { cpu: "-1" } },
        { limits: { cpu: "1" } },
        { requests: { memory: "1Mi" } },
      ),
      overhead: briefly(computeList, { cpu: "-1" }),
      readinessGates: list(object({ conditionType: "a" }, { conditionType: required(qualifiedName) })),
      ...SCHEDULING_FIELDS,
      ...OPTION_FIELDS,
    },
    ...SECURITY_RULES,
    ...VOLUME_RULES,
    ...OPTION_RULES,
    rule(
      "must not repeat the name of a container",
      (spec) => new Set(containersOf(spec).map(({ name }) => name)).size === containersOf(spec).length,
      { containers: [main, main] },
      { initContainers: [main] },
    ),
    rule("must have a volume for each mount", (spec) => !mounts || hasVolumes(spec, [])),
    rule(
      "must use the ports of the host on its network",
      ({ hostNetwork, containers }) =>
        !hostNetwork ||
        containers
          .flatMap(({ ports = [] }) => ports)
          .every((port: Value) => (port.hostPort ?? port.containerPort) === port.containerPort),
      { hostNetwork: true, containers: [{ ...main, ports: [{ containerPort: 80 }] }] },
      { hostNetwork: true, containers: [onPort(main, { hostPort: 81 })] },
    ),
    rule(
      "must not sleep longer than its grace period",
      (spec) =>
        containersOf(spec).every(({ lifecycle = {} }) =>
          Object.values(lifecycle).every(
            ({ sleep }: Value) => !sleep || (sleep.seconds ?? 0) <= spec.terminationGracePeriodSeconds,
          ),
        ),
      sleeping(30),
      sleeping(31),
    ),
  );
}

/** Whether each volume mount names a volume of the spec, or one of the names in `others`. */
export function hasVolumes(spec: Value, others: readonly string[]): boolean {
  const names = [...others, ...(spec.volumes ?? []).map(({ name }: Value) => name)];
  return containersOf(spec).every(({ volumeMounts = [] }) =>
    volumeMounts.every(({ name }: Value) => names.includes(name)),
  );
}

/**
 * Returns the fields and validation rules (the shape) of a workload's pod template. Only a few test examples are
 * generated for its pod spec.
 *
 * @param sample additional fields for the pod spec of the valid base value from which the examples are derived
 */
export function podTemplate(spec: Shape, sample: object = {}): Shape {
  const own = { ...spec, sample: { containers: [main], ...sample } };
  const head = { labels: { app: "a" } };
  return object(
    { metadata: head, spec: own.sample },
    {
      metadata: extended(
        object(head, {
          labels: extended({ ...briefly(someLabels, { app: "a", "a b": "c" }), sample: { app: "b" } }),
          annotations: briefly(annotations, { "a b": "c" }),
        }),
      ),
      spec: required(
        briefly(
          own,
          { containers: [] },
          { activeDeadlineSeconds: 1 },
          ...["Always", "OnFailure"].map((restartPolicy) => ({ restartPolicy })),
        ),
      ),
    },
  );
}
