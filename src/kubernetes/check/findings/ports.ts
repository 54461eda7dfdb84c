import type { Container, KubeObject, Probe, Service, ServicePort } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { hooksOf } from "../../cluster/manifests/hooks.ts";
import { podMetadataOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { isForMetrics } from "../application/guesses/service-roles.ts";
import { settingsOf } from "../application/guesses/settings.ts";
import {
  besides,
  declaredPort,
  declaredPortsOf,
  routesTo,
  runningContainersOf,
  selects,
  selectsPodsOf,
} from "../application/selection.ts";
import type { Finding, Severity } from "../result.ts";
import { type Context, containersIn, finding, ofKind, type Rule } from "./context.ts";
import { OF_HEADLESS } from "./keys.ts";
import { selectedBy } from "./services.ts";

/**
 * Rules for ports that do not match. A program may listen on a port that it does not declare, so an unmatched port
 * number is a warning, and an unmatched port name is a failure.
 */

const PROBES = ["startupProbe", "readinessProbe", "livenessProbe"] as const;

function portOfProbe(probe: Probe | undefined): { readonly port: string | number; readonly handler: string } | null {
  const handler = (["httpGet", "tcpSocket", "grpc"] as const).find((name) => probe?.[name] !== undefined);
  return handler === undefined ? null : { port: probe![handler]!.port, handler };
}

/** The probes whose port is a name that their container lacks (kubernetes pkg/probe/util.go, ResolveContainerPort). */
function unresolvedProbesOf(workload: KubeObject) {
  return containersIn([workload]).flatMap(({ container, field }) =>
    PROBES.flatMap((probe) => {
      const { port, handler } = portOfProbe(container[probe]) ?? {};
      if (typeof port !== "string" || declaredPort(container, port)) return [];
      const text = `the ${probe} of container ${container.name} names the port ${port}, ${butItHas([container])}`;
      return [{ probe, container, text, field: `${field}.${probe}.${handler}.port` }];
    }),
  );
}

/**
 * Returns the reason and field if a readiness or startup probe names a port that its container lacks, and otherwise
 * null. The kubelet discards the result of a probe that it cannot run, so such a pod never becomes ready.
 */
export function probeThatNeverPasses(workload: KubeObject): { readonly reason: string; readonly field: string } | null {
  const found = unresolvedProbesOf(workload).find(({ probe }) => probe !== "livenessProbe");
  return found === undefined ? null : { reason: `never ready: ${found.text}`, field: found.field };
}

export const livenessPorts: Rule = ({ workloads }) =>
  workloads.flatMap((workload) =>
    unresolvedProbesOf(workload)
      .filter(({ probe }) => probe === "livenessProbe")
      .map(({ container, text, field }) =>
        finding(workload, "unknown-port", "failure", {
          field,
          key: container.name,
          text: `is never restarted when it hangs: ${text}`,
          fix: "name a port of the container",
        }),
      ),
  );

/**
 * Reports probes whose host is a loopback address. They never reach the pod, because the kubelet sends probes from the
 * node's network.
 */
export const probesOfLoopback: Rule = ({ workloads }) =>
  containersIn(workloads)
    .filter(({ workload }) => podSpecOf(workload)?.hostNetwork !== true && !getsSidecar(workload))
    .flatMap(({ workload, container, field }) =>
      PROBES.flatMap((probe) => {
        const { host = "" } = (container[probe]?.httpGet ?? container[probe]?.tcpSocket ?? {}) as { host?: string };
        if (!["localhost", "127.0.0.1", "::1"].includes(host) || container.ports?.some(({ hostPort }) => hostPort))
          return [];
        return finding(workload, "wrong-address", "warning", {
          field: `${field}.${probe}`,
          key: container.name,
          text: `never passes its ${probe}: the host ${host} is the node, not the pod`,
          fix: "remove the host from the probe",
        });
      }).slice(0, 1),
    );

function butItHas(containers: readonly Container[], verb: "has" | "declares" = "has"): string {
  const ports = containers.flatMap(({ ports = [] }) =>
    ports.map(({ name, containerPort, protocol = "TCP" }) => {
      const number = protocol === "TCP" ? containerPort : `${containerPort}/${protocol}`;
      return name ? `${name} (${number})` : String(number);
    }),
  );
  return ports.length === 0 ? "but it declares no port" : `but it ${verb} only ${ports.join(", ")}`;
}

export const servicePorts: Rule = (context) =>
  ofKind<Service>(context, "Service").flatMap((service) => {
    const selected = service.spec.type === "ExternalName" ? [] : selectedBy(service, context);
    if (selected.length === 0 || selected.some(getsSidecar)) return [];
    return (service.spec.ports ?? []).flatMap((port, i) => {
      const target = port.targetPort || port.port;
      const at = {
        field: `spec.ports[${i}].${port.targetPort ? "targetPort" : "port"}`,
        key: port.name ?? String(port.port),
      };
      return typeof target === "string"
        ? unknownName(service, port, selected, at)
        : unknownNumber(service, target, selected, at, context);
    });
  });

/**
 * Returns for each container a probe whose port number nothing else in the manifests gives to its pod. A probe that uses
 * the port of a Service comes first.
 */
function strayProbesOf(workload: KubeObject, context: Pick<Context, "objects">) {
  const ports = context.objects.flatMap((one) =>
    one.kind === "Service" && selects(one as Service, workload) ? ((one as Service).spec.ports ?? []) : [],
  );
  const isKnown = (port: number) =>
    ports.some((one) => (one.targetPort || one.port) === port) || hasPort(workload, port, context);
  return containersIn([workload]).flatMap(({ container, field }) =>
    PROBES.flatMap((probe) => {
      const { port, handler } = portOfProbe(container[probe]) ?? {};
      if (typeof port !== "number" || isKnown(port)) return [];
      const at = { field: `${field}.${probe}.${handler}.port`, key: container.name };
      return [{ container, probe, port, at, ofService: ports.find((one) => one.port === port) }];
    })
      .toSorted((a, b) => Number(b.ofService !== undefined) - Number(a.ofService !== undefined))
      .slice(0, 1),
  );
}

/** Reports probes that use a Service's port instead of the container's port. A probe goes directly to the pod. */
export const probesOfServicePorts: Rule = (context) =>
  context.workloads
    .filter((workload) => SERVING_KINDS.includes(workload.kind) && !getsSidecar(workload))
    .flatMap((workload) =>
      strayProbesOf(workload, context).flatMap(({ container, probe, port, at, ofService }) =>
        ofService === undefined
          ? []
          : finding(workload, "undeclared-port", "warning", {
              ...at,
              text: `may never pass its ${probe}: ${port} is the port of its Service, ${butItHas([container])}`,
              fix: `probe port ${ofService.targetPort}`,
            }),
      ),
    );

/**
 * Returns warnings about the other probes of unknown ports. Many programs have a built-in port for health checks, and
 * an injected sidecar may add one, so reports leave these warnings out. Simulated probes pass on any port, however, so
 * a limit is undecided until the user states that such a warning is harmless.
 */
export function probesOfUnknownPorts(workload: KubeObject, context: Pick<Context, "objects">): readonly Finding[] {
  return strayProbesOf(workload, context).flatMap(({ container, probe, port, at, ofService }) =>
    ofService !== undefined && !getsSidecar(workload)
      ? []
      : finding(workload, "undeclared-port", "warning", {
          ...at,
          text: `may never pass the ${probe} of container ${container.name}, which uses port ${port}, ${butItHas([container])}`,
          fix: "probe a port on which the program listens",
        }),
  );
}

/**
 * Reports pods that a Service selects by accident and that {@link servicePorts} does not catch: pods of Jobs, and pods
 * that lack the Service's named ports.
 */
export const strayPods: Rule = (context) =>
  ofKind<Service>(context, "Service").flatMap((service) => {
    const { clusterIP, type, ports = [], selector = {} } = service.spec;
    const selected = selectedBy(service, context);
    if (type === "ExternalName" || isForMetrics(service) || selected.length === 0) return [];
    const targets = ports.map(({ port, targetPort }) => targetPort || port);
    const serves = (workload: KubeObject) =>
      targets.some((target) =>
        typeof target === "number"
          ? mayListen(workload, target, context)
          : declaredPortsOf(workload).some(({ name }) => name === target),
      );
    const strays = () => (selected.some(serves) ? selected.filter((one) => !getsSidecar(one) && !serves(one)) : []);
    // DNS lists the pods behind a headless Service even if they listen on none of its ports.
    if (clusterIP === "None")
      return strays().map((one) => {
        const text = `also gives its clients the addresses of ${displayNameOf(one)}, ${butItHas(runningContainersOf(one))}`;
        return selectsOtherPods(service, OF_HEADLESS + displayNameOf(one), text);
      });
    const isNamed = targets.every((target) => typeof target === "string");
    const tasks = besides(service, [...context.workloads, ...(context.laterHooks ?? [])]).filter(
      (one) => runsBesideService(one) && selectsPodsOf({ matchLabels: selector }, one),
    );
    const isRouted = context.objects.some((one) => routesTo(one, [service]));
    const others = [...(isNamed ? strays() : []), ...tasks.filter((task) => declaredPortsOf(task).length === 0)];
    return others.map((workload) => {
      const name = displayNameOf(workload);
      const text = isNamed
        ? `also selects the pods of ${name}, which lack its ports: kube-proxy skips them, but kubectl port-forward and some ingress controllers fail`
        : `also sends requests to the pods of ${name} while they run, but they declare no port`;
      const severity = isNamed && !isRouted && tasks.includes(workload) ? "note" : "warning";
      return selectsOtherPods(service, name, text, severity);
    });
  });

function selectsOtherPods(service: Service, key: string, text: string, severity: Severity = "warning"): Finding {
  const fix = "add a label to the selector that only the serving pods have";
  return finding(service, "selects-other-pods", severity, { field: "spec.selector", key, text, fix });
}

/**
 * Returns whether an object is a Job or CronJob whose pods run while a Service is in use. Install and delete hooks do
 * not count, because nobody uses the Service then.
 */
function runsBesideService(object: KubeObject): boolean {
  const hooks = hooksOf(object);
  return (
    ["Job", "CronJob"].includes(object.kind) &&
    (hooks.length === 0 || hooks.some((event) => /upgrade|rollback|Sync/.test(event)))
  );
}

/**
 * Returns whether a workload's pods ask for sidecar injection, in which case a webhook adds containers and ports to
 * them.
 */
function getsSidecar(workload: KubeObject): boolean {
  const { labels, annotations } = podMetadataOf(workload);
  return Object.entries<string>({ ...labels, ...annotations }).some(
    ([key, value]) =>
      /\/(agent-)?inject$|^inject\.|^dapr\.io\/enabled$/.test(key) && !["false", "disabled"].includes(value),
  );
}

type Place = Pick<Finding, "field" | "key">;

/**
 * Reports a Service port whose named target port no selected pod declares. Pods without that name are not endpoints of
 * the port, which matters only if no pod has it (endpointslice FindPort).
 */
function unknownName(
  service: Service,
  port: ServicePort,
  selected: readonly KubeObject[],
  at: Place,
): readonly Finding[] {
  const declared = selected.flatMap(declaredPortsOf);
  if (declared.some(({ name, protocol = "TCP" }) => name === port.targetPort && protocol === (port.protocol ?? "TCP")))
    return [];
  const [workload] = selected as [KubeObject];
  // Clients of a headless Service connect to the addresses of its pods, on any port.
  const severity = service.spec.clusterIP === "None" ? "note" : "failure";
  return [
    finding(service, "unknown-port", severity, {
      ...at,
      text: `sends port ${port.port} to the port named ${port.targetPort} of ${displayNameOf(workload)}, ${butItHas(runningContainersOf(workload))}`,
      fix: "set targetPort to a port of the pods, or remove this port",
    }),
  ];
}

/** The port on which controller-runtime serves webhooks by default. */
const WEBHOOK_PORT = 9443;

function unknownNumber(
  service: Service,
  target: number,
  selected: readonly KubeObject[],
  at: Place,
  context: Context,
): readonly Finding[] {
  const isHeadless = service.spec.clusterIP === "None";
  const others = selected.filter((workload) => !mayListen(workload, target, context));
  // Each port of a headless Service may be meant for other pods, so `strayPods` looks at all ports together.
  if (isHeadless && others.length < selected.length) return [];
  if (others.length < selected.length)
    return others.map((one) => {
      const text = `also sends requests for port ${target} to ${displayNameOf(one)}, ${butItHas(runningContainersOf(one))}`;
      return selectsOtherPods(service, `${at.key} ${one.metadata.name}`, text);
    });
  // Without any declared port, nothing says where the program listens.
  const declaring = selected.find((workload) => declaredPortsOf(workload).length > 0);
  if (declaring === undefined) return [];
  const isUsual = target === WEBHOOK_PORT && service.metadata.name.includes("webhook");
  // Many charts list a port for metrics that are turned off.
  const isScraped = isForMetrics({ ...service, spec: { ports: [{ name: at.key!, port: target }] } });
  return [
    finding(service, "undeclared-port", isUsual || isScraped || isHeadless ? "note" : "warning", {
      ...at,
      text: `sends requests to port ${target} of ${displayNameOf(declaring)}, ${butItHas(runningContainersOf(declaring), "declares")}`,
      fix: `check whether the program listens on port ${target}, which it may do undeclared; only if it does not, correct targetPort`,
      isGuessed: true,
    }),
  ];
}

function mayListen(workload: KubeObject, port: number, context: Context): boolean {
  const isProbed = runningContainersOf(workload).some((container) =>
    PROBES.some((probe) => portOfProbe(container[probe])?.port === port),
  );
  return isProbed || hasPort(workload, port, context);
}

/** Whether a workload declares a port, or is configured with it: `--listen=:8080`, `PORT=8080`, `listen 80;`. */
function hasPort(workload: KubeObject, port: number, { objects }: Pick<Context, "objects">): boolean {
  // After the name of another host, it is the port of a server that the program calls.
  const pattern = new RegExp(
    `(?:(?<![\\w.:)}-])|(?<=(?:^|[^\\w.)}-]|0\\.0\\.0\\.0|localhost|IP\\)):))${port}(?![\\w.])`,
  );
  return runningContainersOf(workload).some(
    (container) =>
      declaredPort(container, port) || settingsOf(workload, container, objects).some(({ text }) => pattern.test(text)),
  );
}
