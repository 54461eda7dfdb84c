/**
 * The validation and defaulting rules for containers (kubernetes pkg/apis/core/validation, validateContainerCommon;
 * pkg/apis/core/v1/defaults.go).
 */

import { quantityOf } from "../../cluster/objects.ts";
import { variable, variables } from "./environment.ts";
import { containerSecurity } from "./security.ts";
import {
  briefly,
  extended,
  list,
  map,
  object,
  prepared,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
} from "./shape.ts";
import {
  anything,
  atMost,
  between,
  count,
  dnsLabel,
  isQualified,
  long,
  main,
  needing,
  notEmpty,
  oneOf,
  portName,
  portNumber,
  portOrName,
  protocol,
  quantity,
  sizeOf,
  statedIn,
  text,
  unique,
} from "./values.ts";
import { devices, mount, mounts } from "./volumes.ts";

const PAGES = "hugepages-";
const GPU = "example.com/gpu";

/**
 * Returns the shape of a resource list that may contain the `standard` resources, huge pages, and extended resources
 * (names with a domain).
 */
export function resourceList(...standard: readonly string[]): Shape {
  const isKnown = (name: string) => standard.includes(name) || name.includes("/") || name.startsWith(PAGES);
  const unitOf = (name: string) => (name.startsWith(PAGES) ? quantityOf(name.slice(PAGES.length)) : 1);
  const isWhole = ([name, amount]: [string, Value]) =>
    standard.includes(name) || quantityOf(amount) % unitOf(name) === 0;
  return map(
    text(
      "cpu",
      rule("must be a resource", (name) => isKnown(name) && isQualified(name), "gpu", "example.com/a b"),
    ),
    quantity,
    rule(
      "must have whole units of extended resources and pages",
      (all) => Object.entries(all).every(isWhole),
      ...[
        { [GPU]: "1" },
        { [GPU]: "500m" },
        { cpu: "1", "hugepages-2Mi": "4Mi" },
        { cpu: "1", "hugepages-2Mi": "3Mi" },
      ],
    ),
  );
}

export const computeList: Shape = resourceList("cpu", "memory", "ephemeral-storage");

export const resources: Shape = object(
  {},
  {
    limits: computeList,
    requests: briefly(computeList, { cpu: "-1" }),
    claims: briefly(list(needing({ name: "a" }, { request: dnsLabel }))),
  },
  rule(
    "must not request more than its limits",
    ({ requests = {}, limits = {} }) =>
      Object.keys(requests).every(
        (name) => !(name in limits) || quantityOf(requests[name]) <= quantityOf(limits[name]),
      ),
    ...["999m", "1", "1001m"].map((cpu) => ({ requests: { cpu }, limits: { cpu: "1" } })),
  ),
  rule(
    "must request exactly its limit of what cannot be overcommitted",
    ({ requests = {}, limits = {} }) =>
      Object.keys(requests)
        .filter((name) => name.includes("/") || name.startsWith(PAGES))
        .every((name) => name in limits && quantityOf(requests[name]) === quantityOf(limits[name])),
    { requests: { [GPU]: "1" } },
    { requests: { [GPU]: "1" }, limits: { [GPU]: "2" } },
    { requests: { cpu: "1", "hugepages-2Mi": "2Mi" } },
  ),
  rule(
    "must have CPU or memory beside huge pages",
    ({ requests, limits }) => {
      const names = Object.keys({ ...requests, ...limits });
      return names.includes("cpu") || names.includes("memory") || !names.some((name) => name.startsWith(PAGES));
    },
    { limits: { "hugepages-2Mi": "2Mi" } },
    { limits: { "hugepages-2Mi": "2Mi", memory: "1Mi" } },
  ),
);

const ACTIONS = {
  exec: object({ command: ["true"] }, { command: required(list(text("true"), notEmpty)) }),
  httpGet: object(
    { port: 80 },
    {
      port: required(portOrName),
      path: withDefault(text("/health"), "/"),
      scheme: withDefault(oneOf("HTTPS", "HTTP"), "HTTP"),
      httpHeaders: list(
        needing(
          { name: "A" },
          {
            name: text(
              "X-1",
              rule("must be the name of a header", (name) => /^[-A-Za-z\d]+$/.test(name), "a_b"),
            ),
            value: anything,
          },
        ),
      ),
    },
  ),
  tcpSocket: object({ port: 80 }, { port: required(briefly(portOrName, 0)) }),
};
const grpc = object(
  { port: 80 },
  { port: required(briefly(portNumber, 0, 65_535, 65_536)), service: extended(text("a")) },
);
const sleep = object({ seconds: 0 }, { seconds: count });

/**
 * Returns the validation rules (the shape) of a probe or lifecycle handler, which must have exactly one action. The
 * base value from which test examples are derived has no action, so that an example that adds an action has only that
 * one.
 */
function handler(fields: Readonly<Record<string, Shape>>, ...more: readonly object[]): Shape {
  const names = Object.keys(fields).filter((name) => fields[name]!.type === "object");
  const pairs = names
    .slice(1)
    .map((name, i) => ({ [names[i]!]: fields[names[i]!]!.sample, [name]: fields[name]!.sample }));
  const examples = [...pairs, ...more.map((one) => ({ tcpSocket: { port: 80 }, ...one }))];
  return object(
    {},
    fields,
    rule("must have one action", (value) => statedIn(value, names) === 1, ...examples),
  );
}

const PROBE_DEFAULTS = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
const PROBE_NUMBERS = ["initialDelaySeconds", ...Object.keys(PROBE_DEFAULTS), "terminationGracePeriodSeconds"];

const probe = prepared(
  handler(
    {
      ...ACTIONS,
      grpc,
      ...Object.fromEntries(PROBE_NUMBERS.map((name) => [name, { ...briefly(count), sample: undefined }])),
    },
    ...PROBE_NUMBERS.flatMap((name) => [-1, 0, 2].map((value) => ({ [name]: value }))),
  ),
  // A zero counts as left out.
  (value) => ({
    ...value,
    ...Object.fromEntries(Object.entries(PROBE_DEFAULTS).map(([name, usual]) => [name, value[name] || usual])),
  }),
);

const restartingProbe: Shape = {
  ...probe,
  rules: [
    ...probe.rules,
    rule("must need one success", ({ successThreshold }) => successThreshold === 1),
    rule("must have a positive grace period", ({ terminationGracePeriodSeconds: seconds }) => seconds !== 0),
  ],
};

const readinessProbe: Shape = {
  ...probe,
  rules: [...probe.rules, rule("must have no grace period", (value) => !("terminationGracePeriodSeconds" in value))],
};

const listening = (more: object) => ({ tcpSocket: { port: 80 }, ...more });
const hook = handler({
  exec: briefly(ACTIONS.exec),
  httpGet: briefly(ACTIONS.httpGet),
  tcpSocket: briefly(ACTIONS.tcpSocket),
  sleep,
});

const port = object(
  { containerPort: 80 },
  {
    containerPort: required(between(1, 65_535)),
    hostPort: portNumber,
    hostIP: anything,
    name: briefly(portName, "80", "a--b", "a-", "Http", long(15), long(16)),
    protocol: withDefault(protocol, "TCP"),
  },
);

const resizing = { resourceName: "cpu", restartPolicy: "NotRequired" };
const resizePolicy = list(
  needing(resizing, { resourceName: oneOf("cpu", "memory"), restartPolicy: oneOf("NotRequired", "RestartContainer") }),
  unique(
    "a resource",
    ({ resourceName }) => resourceName,
    ...["cpu", "memory"].map((resourceName) => [resizing, { ...resizing, resourceName }]),
  ),
);

const restartRule = object(
  { action: "Restart", exitCodes: { operator: "In", values: [1] } },
  {
    action: required(oneOf("Restart", "RestartAllContainers")),
    exitCodes: required(
      object(
        { operator: "In", values: [1] },
        { operator: required(oneOf("In", "NotIn")), values: list(briefly(count), atMost(255, Number)) },
      ),
    ),
  },
);

const isLatest = ({ image = "" }: Value) => !image.includes("@") && !/:(?!latest$)[^/]*$/.test(image);

/**
 * The fields, defaults and validation rules of a container. The base value from which its test examples are derived has
 * a restart policy, because restart rules are invalid without one.
 */
export const container: Shape = object(
  { ...main, restartPolicy: "Never" },
  {
    name: required(briefly(dnsLabel, "a.b", "-a", long(63), long(64))),
    image: required(
      text(
        "a:latest",
        rule(
          "must not have spaces around it",
          (image) => image === image.trim(),
          " a",
          "a",
          "host:5000/a",
          "a@sha256:0",
        ),
      ),
    ),
    imagePullPolicy: withDefault(oneOf("Never", "Always", "IfNotPresent"), (one) =>
      isLatest(one) ? "Always" : "IfNotPresent",
    ),
    command: anything,
    args: anything,
    workingDir: anything,
    terminationMessagePath: withDefault(anything, "/dev/termination-log"),
    terminationMessagePolicy: withDefault(oneOf("FallbackToLogsOnError", "File"), "File"),
    restartPolicy: oneOf("Never", "Always", "OnFailure"),
    restartPolicyRules: list(
      restartRule,
      atMost(20, () => restartRule.sample),
    ),
    resources: withDefault(resources, {}),
    ports: list(
      port,
      unique(
        "a name",
        ({ name }) => name,
        ...["a", "b"].map((name) => [
          { containerPort: 1, name: "a" },
          { containerPort: 2, name },
        ]),
      ),
    ),
    env: list(variable),
    envFrom: list(variables),
    volumeMounts: mounts,
    volumeDevices: devices,
    resizePolicy,
    securityContext: containerSecurity,
    livenessProbe: restartingProbe,
    startupProbe: briefly(restartingProbe, listening({}), listening({ successThreshold: 2 })),
    readinessProbe: briefly(
      readinessProbe,
      listening({ successThreshold: 2 }),
      listening({ terminationGracePeriodSeconds: 1 }),
    ),
    lifecycle: object(
      {},
      {
        preStop: hook,
        postStart: briefly(
          hook,
          { httpGet: { port: 80 } },
          { httpGet: { port: 0 } },
          { exec: {} },
          { tcpSocket: { port: 0 } },
        ),
      },
    ),
  },
  rule(
    "must be privileged to propagate mounts to the host",
    ({ securityContext, volumeMounts = [] }) =>
      securityContext?.privileged || volumeMounts.every((one: Value) => one.mountPropagation !== "Bidirectional"),
    { securityContext: { privileged: true }, volumeMounts: [{ ...mount, mountPropagation: "Bidirectional" }] },
  ),
  rule(
    "must have a restart policy beside restart rules",
    ({ restartPolicy, restartPolicyRules }) => restartPolicy !== undefined || sizeOf(restartPolicyRules) === 0,
    { restartPolicy: null, restartPolicyRules: [restartRule.sample] },
  ),
);
