/** Guesses from the names of a Service and its ports whether it has clients. */
import type { KubeObject, Service } from "../../../../../models/machinery/kinds/index.ts";
import { containersOf, declaredPort, declaredPortsOf, runningContainersOf } from "../selection.ts";
import type { Provider } from "../types.ts";
import { imageNameOf } from "./known-programs.ts";

const MONITORING =
  /metrics(?!-?(service|server|api))|exporter|prometheus-?(port|scrape)|servicemonitor|monitoring|telemetry/;
const DIAGNOSTICS = /health|probe|pprof|profiling/;
/**
 * Matches the names of Services that only expose metrics. The last alternative matches the names that Kubebuilder
 * generates.
 */
const SCRAPED_NAME = /-(metrics|exporter)$|(manager|controller|operator)-metrics-(service|svc)$/;

/** Returns whether a Service exists only to be scraped for metrics. */
export function isForMetrics({ metadata, spec: { ports = [] } }: Service): boolean {
  // Grafana's charts call the port for all requests `http-metrics`.
  if (metadata.name.endsWith("-gateway") && ports.some(({ port }) => port === 80)) return false;
  const names = ports
    .map(({ name, targetPort }) => name || String(targetPort))
    .filter((name) => MONITORING.test(name) || !DIAGNOSTICS.test(name));
  return SCRAPED_NAME.test(metadata.name) || (names.length > 0 && names.every((name) => MONITORING.test(name)));
}

const DIAGNOSTIC_PORT = /^(https?-)?(healthz?|health-?check|probes?|pprof|profiling)(-port)?$/;

/** Returns whether a Service has only ports for health checks or profiling. */
export function isForDiagnostics({ spec: { ports = [] } }: Service): boolean {
  return ports.length > 0 && ports.every(({ name, targetPort }) => DIAGNOSTIC_PORT.test(name || String(targetPort)));
}

/** Matches port names that suggest monitoring, unless the port comes first, as it does for Prometheus itself. */
const SIDE_PORT = /(^|-)(prom|prometheus|stats|jmx|debug)($|-)/;

/** Returns the ports of a Service without those for metrics, health checks and profiling. */
export function clientPortsOf(service: Service): NonNullable<Service["spec"]["ports"]> {
  return (service.spec.ports ?? []).filter((port, i) => {
    // Grafana's charts call their main port `http-metrics`.
    if (i === 0 && port.name === "http-metrics") return true;
    const alone = { ...service, spec: { ports: [port] } };
    return !isForMetrics(alone) && !isForDiagnostics(alone) && (i === 0 || !SIDE_PORT.test(port.name ?? ""));
  });
}

/** Matches the images of programs whose only work is to serve metrics. */
const EXPORTERS = /exporter|-metrics$/;

/** Whether the figures of a Service show the harm when a workload is down, because its work comes through that Service. */
export function bringsWorkTo(workload: KubeObject, provider: Provider): boolean {
  const { service, workloads, arePortsStated } = provider;
  if (!workloads.includes(workload) || isOnlyForNames(service, workload)) return false;
  if (!arePortsStated && isForDiagnostics(service)) return false;
  if (provider.isForMetrics) return EXPORTERS.test(imageNameOf(containersOf(workload)[0]!));
  const targets = (service.spec.ports ?? []).map(({ port, targetPort }) => targetPort || port);
  const listens = (one: KubeObject) =>
    runningContainersOf(one).some((container) => targets.some((port) => declaredPort(container, port)));
  return workloads.length === 1 || listens(workload) || (targets.length > 0 && !workloads.some(listens));
}

/** Whether nothing suggests that a Service gets requests, as for one that only gives a StatefulSet its `serviceName`. */
export function isOnlyForNames({ spec: { clusterIP, ports = [] } }: Service, workload: KubeObject): boolean {
  return clusterIP === "None" && ports.length === 0 && declaredPortsOf(workload).length === 0;
}

/** Whether pods use a Service only to find each other, while clients have another of the workload's `services`. */
export function isForPeers({ spec }: Service, services: readonly Service[]): boolean {
  const isForClients = (one: Service) => one.spec.clusterIP !== "None" && !isForMetrics(one) && !isForDiagnostics(one);
  return spec.clusterIP === "None" && spec.publishNotReadyAddresses === true && services.some(isForClients);
}
