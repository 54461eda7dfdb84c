/** Finds the containers of a pod that answer its requests. */
import type { Container, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { podSpecOf } from "../../../cluster/manifests/index.ts";
import { containersOf, declaredPort } from "../selection.ts";
import type { Duration, Fact, Provider } from "../types.ts";
import { allowedStartSeconds } from "./timing.ts";

type Port = string | number;

/** Returns the ports of the pods to which clients send requests. Without clients, the ports for monitoring count. */
export function targetPortsOf(providers: readonly Provider[]): readonly Port[] {
  const ports = providers.flatMap(({ clientPorts }) => clientPorts);
  return (ports.length > 0 ? ports : providers.flatMap(({ service }) => service.spec.ports ?? [])).map(
    ({ port, targetPort }) => targetPort || port,
  );
}

export function declaringContainerOf(workload: KubeObject, port: Port): Container | undefined {
  const { containers = [], initContainers = [] } = podSpecOf(workload) ?? {};
  return [...containers, ...initContainers].find((one) => declaredPort(one, port));
}

/**
 * Infers the container that answers on the ports which no container declares, and that counts for a quorum.
 *
 * @param slowest the container for which a start time was guessed
 */
export function inferContainer(workload: KubeObject, ports: readonly Port[], slowest?: string): Fact<string> {
  const containers = containersOf(workload);
  const [port] = ports.filter((one) => typeof one === "number" && declaringContainerOf(workload, one) === undefined);
  const probesOf = (one: Container) => [one.readinessProbe, one.startupProbe, one.livenessProbe];
  const probed = containers.find((one) =>
    probesOf(one).some((probe) => port && (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port === port),
  );
  const declaring = containers.find((one) => ports.length > 0 && one === declaringContainerOf(workload, ports[0]!));
  const likeliest =
    probed ??
    declaring ??
    containers.find(({ name }) => name === slowest) ??
    containers.find(({ readinessProbe }) => readinessProbe) ??
    containers[0];
  const value = likeliest?.name ?? "";
  return port === undefined || probed !== undefined || containers.length < 2
    ? { value, evidence: "its ports and probes" }
    : { value, evidence: `no container declares the port ${port}`, isWeak: true };
}

/**
 * Returns the container that a stated start is about. That is the server, unless its probes would kill it and another
 * container is known to be slow, as a Java program behind a proxy is.
 */
export function startingContainerOf(
  workload: KubeObject,
  seconds: number,
  server: string,
  guessed: Fact<Duration> | null,
): string {
  const survives = (name: string) =>
    containersOf(workload).some((one) => one.name === name && allowedStartSeconds(one) > seconds);
  return [server, guessed?.value.container ?? server].find(survives) ?? server;
}
