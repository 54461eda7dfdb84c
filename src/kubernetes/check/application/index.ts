import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import { sumBy } from "../../../engine/simulator/collections.ts";
import { hasBackends, isExternal, resolveAlias } from "../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { declaringContainerOf, inferContainer, startingContainerOf, targetPortsOf } from "./guesses/containers.ts";
import { inferNeeds } from "./guesses/dependencies.ts";
import { inferEndpointDelay } from "./guesses/endpoint-delay.ts";
import { hiddenNeedsAmong } from "./guesses/hidden-needs.ts";
import { inferQuorum, inferScalable, inferSingle, podCountOf, quorumOf } from "./guesses/replication.ts";
import { clientPortsOf, isForMetrics } from "./guesses/service-roles.ts";
import { type Configured, settingsOf } from "./guesses/settings.ts";
import { inferPreStop, inferShutdown, inferStart } from "./guesses/timing.ts";
import { containersOf, fieldOfContainer, selects, serviceKey } from "./selection.ts";
import type { Application, Duration, Fact, Program, Provider, Quorum, Stated, Statement } from "./types.ts";

export type * from "./types.ts";

/**
 * Infers facts about the programs behind the manifests that Kubernetes does not know. A statement in `seatrial.expect`
 * overrides the corresponding guess.
 */
export function applicationOf(objects: readonly KubeObject[], statements: readonly Statement[] = []): Application {
  const workloads = objects.filter(({ kind }) => SERVING_KINDS.includes(kind));
  const statedAbout = (object: KubeObject) => statementsAbout(object, statements);
  const hosts = hostsIn(objects, workloads, statements);
  const providers = new Map(
    [...hosts].filter(([key, one]) => one.workloads.length > 0 && key === serviceKey(one.service)),
  );
  const guessed = workloads.map((one) => programOf(one, objects, hosts, statedAbout(one)));
  const withHiddenNeeds = hiddenNeedsAmong(guessed, hosts);
  const programs = guessed.map((one) => withStatedNeeds(one, hosts, statedAbout(one.object)) ?? withHiddenNeeds(one));
  return {
    programs: new Map(programs.map((one) => [displayNameOf(one.object), one])),
    providers,
    hosts,
    endpointDelays: new Map(
      objects
        .filter(hasBackends)
        .map((one) => [displayNameOf(one), statedAbout(one)("endpointDelay") ?? inferEndpointDelay(one)]),
    ),
  };
}

/** Returns the application without its dependencies, so that each workload is judged by its own pods only. */
export function withoutNeeds(application: Application): Application {
  const programs = new Map([...application.programs].map(([name, program]) => [name, { ...program, needs: [] }]));
  return { ...application, programs };
}

/**
 * Returns the application with the quorums of the pods that really run. An autoscaler or the nodes of a DaemonSet may
 * decide their number.
 */
export function withPodCounts(application: Application, countPods: (workload: string) => number): Application {
  const counted = ({ workloads, majority, isFixed }: Quorum) =>
    quorumOf(workloads, sumBy(workloads, countPods), isFixed && majority);
  const programs = [...application.programs].map(([name, program]): [string, Program] => {
    const { quorum } = program;
    return [name, quorum === null ? program : { ...program, quorum: { ...quorum, value: counted(quorum.value) } }];
  });
  return { ...application, programs: new Map(programs) };
}

function statementsAbout(object: KubeObject, statements: readonly Statement[]): Stated {
  return (key) => {
    const about = (subject: string) => statements.find((one) => one.subject === subject && one.key === key);
    const found = (about(displayNameOf(object)) ?? about("*")) as Statement<typeof key> | undefined;
    return found === undefined ? null : { value: found.value, evidence: found.from, isStated: true };
  };
}

function programOf(
  object: KubeObject,
  objects: readonly KubeObject[],
  hosts: ReadonlyMap<string, Provider>,
  stated: Stated,
): Program {
  const containers = containersOf(object).map((container) => ({
    container,
    field: fieldOfContainer(object, container),
    settings: settingsOf(object, container, objects),
  }));
  const durations = (key: "shutdown" | "preStop", infer: (one: Configured) => Fact<Duration> | null) =>
    containers.flatMap((one) => ofContainer(stated(key), one.container.name) ?? infer(one) ?? []);
  const guessedStart = inferStart(containers);
  const providers = [...new Set(hosts.values())].filter(({ workloads }) => workloads.includes(object));
  const ports = targetPortsOf(providers);
  // A statement under `*` holds for the workloads that have such a container.
  const named = containers.some((one) => one.container.name === stated("container")?.value)
    ? stated("container")
    : null;
  const container = named ?? inferContainer(object, ports, guessedStart?.value.container);
  const serverOf = (port: string | number) =>
    containersOf(object).find((one) => one === declaringContainerOf(object, port))?.name ?? container.value;
  const servers = ports.length === 0 ? [container.value] : [...new Set(ports.map(serverOf))];
  const start = stated("start");
  const votes = stated("quorum");
  const isSingle = stated("single");
  const quorum = votes === null ? inferQuorum(object, containers, objects) : statedQuorum(votes, object, objects);
  const single =
    isSingle === null
      ? inferSingle(object, containers, objects)
      : isSingle.value
        ? { ...isSingle, value: `${isSingle.evidence} says that it runs only once` }
        : null;
  return {
    object,
    services: providers.flatMap(({ service, isForMetrics }) => (isForMetrics ? [] : serviceKey(service))),
    container,
    servers,
    start:
      start === null
        ? guessedStart
        : ofContainer(start, startingContainerOf(object, start.value, servers[0]!, guessedStart)),
    shutdown: durations("shutdown", inferShutdown),
    exit: stated("exit"),
    preStop: durations("preStop", inferPreStop),
    quorum,
    mayHaveQuorum: votes === null && quorum === null && podCountOf(object, objects) > 1,
    single,
    scalable:
      isSingle?.value === false
        ? { ...isSingle, value: true }
        : single === null
          ? inferScalable(object, containers, objects)
          : null,
    ...inferNeeds(object, containers, hosts, objects),
  };
}

/** Returns the program with its stated needs in place of the guessed ones, or null if there is no such statement. */
function withStatedNeeds(program: Program, hosts: ReadonlyMap<string, Provider>, stated: Stated): Program | null {
  const needs = stated("needs");
  if (needs === null) return null;
  const targetOf = (key: string) => (hosts.has(key) ? serviceKey(hosts.get(key)!.service) : key);
  return { ...program, needs: needs.value.map((key) => ({ ...needs, value: [targetOf(key)] })), mentions: [] };
}

function statedQuorum(votes: Fact<number | boolean>, object: KubeObject, objects: readonly KubeObject[]) {
  if (votes.value === false) return null;
  const majority = votes.value === true ? undefined : votes.value;
  return { ...votes, value: quorumOf([displayNameOf(object)], podCountOf(object, objects), majority) };
}

function ofContainer(fact: Fact<number> | null, container: string): Fact<Duration> | null {
  return fact === null ? null : { ...fact, value: { container, seconds: fact.value } };
}

/** Returns the provider for the name of each Service that leads to pods in the cluster, even if there are none. */
function hostsIn(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
  statements: readonly Statement[],
): ReadonlyMap<string, Provider> {
  const services = objects.filter((object): object is Service => object.kind === "Service");
  const providers = new Map(services.map((service) => [service, providerOf(service, workloads, statements)]));
  return new Map(
    services.flatMap((service) => {
      const target = resolveAlias(service, services);
      return isExternal(target) ? [] : [[serviceKey(service), providers.get(target)!]];
    }),
  );
}

function providerOf(service: Service, workloads: readonly KubeObject[], statements: readonly Statement[]): Provider {
  const stated = statementsAbout(service, statements);
  const ports = stated("ports")?.value;
  return {
    service,
    workloads: workloads.filter((workload) => selects(service, workload)),
    clientPorts:
      ports === undefined
        ? clientPortsOf(service)
        : (service.spec.ports ?? []).filter(({ name = "", port }) => ports.includes(port) || ports.includes(name)),
    isForMetrics: ports === undefined ? isForMetrics(service) : ports.length === 0,
    arePortsStated: ports !== undefined,
    isOptional: stated("optional"),
  };
}
