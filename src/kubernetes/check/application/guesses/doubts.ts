/**
 * Lists the guesses and defaults that make the figures better than another reading would. A guess that only makes them
 * worse, such as a quorum, cannot be the reason why a limit holds.
 */

import type { Container, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { joinNames } from "../../../../engine/narration/text.ts";
import { ORDINARY } from "../../../cluster/driver/images.ts";
import { displayNameOf } from "../../../cluster/driver/names.ts";
import { desiredPodCount, podSpecOf } from "../../../cluster/manifests/index.ts";
import { scopeOf } from "../scope.ts";
import { claimNamesOf, containersOf, isUnprobed } from "../selection.ts";
import { SECONDS_MAX } from "../statements.ts";
import type { Application, Dependency, Fact, FactKey, Program, Provider, StatedValues } from "../types.ts";
import { declaringContainerOf } from "./containers.ts";
import { CLOUD_SECONDS } from "./endpoint-delay.ts";
import { surgesInRollouts } from "./replication.ts";
import { allowedStartSeconds } from "./timing.ts";

/** A guess with its two readings, each of which `seatrial.expect` can state. */
export interface Doubt<Key extends FactKey = FactKey> {
  /** The display name of the object that the guess is about. */
  readonly subject: string;
  readonly key: Key;
  /** The reading that the figures use. */
  readonly assumed: StatedValues[Key];
  readonly other: StatedValues[Key];
  /** The other reading, as a clause that follows "if". */
  readonly clause: string;
  /** The display names of the workloads whose failures the other reading adds. */
  readonly exposed: readonly string[];
  /** Whether it matters only if another guess is wrong too. */
  readonly isIndirect: boolean;
  /** The keys of the Services that the program may need, and that a statement of the assumed reading rules out. */
  readonly ruledOut?: readonly Fact<string>[];
  /** Returns the part of the other reading that lets the given workloads make requests fail. */
  readonly narrowTo?: (causes: readonly string[]) => Pick<Doubt, "other" | "clause">;
}

type Reading = Pick<Doubt, "key" | "assumed" | "other" | "clause"> &
  Partial<Pick<Doubt, "exposed" | "ruledOut" | "narrowTo">>;

/** Returns the doubts on which the figures of the given Services, Ingresses, routes and workloads may depend. */
export function doubtsAbout(subjects: readonly KubeObject[], application: Application): readonly Doubt[] {
  const direct = scopeOf(subjects, application, "measured");
  const all = scopeOf(subjects, application, "named");
  // A workload's own limit depends only on how long its pods take to end and to start.
  const served = new Set([...all.providers].flatMap(({ workloads }) => workloads));
  const programs = [...all.programs.values()].filter(({ object }) => served.has(object));
  const isDirect = ({ object }: Program) => direct.programs.has(displayNameOf(object));
  const shared = sharedMentionsOf(programs.filter(isDirect));
  const about = (object: KubeObject, isIndirect: boolean, readings: readonly Reading[]): readonly Doubt[] =>
    readings.map((reading) => ({
      ...reading,
      subject: displayNameOf(object),
      exposed: reading.exposed ?? workloadsBehind([object], application, "measured"),
      isIndirect,
    }));
  return [
    ...[...all.programs.values()].flatMap((program) =>
      about(program.object, !isDirect(program), [...startOf(program), ...exitOf(program)]),
    ),
    ...programs.flatMap((program) =>
      about(program.object, !isDirect(program), [
        ...timingsOf(program),
        ...quorumOf(program),
        ...needsOf(program, shared, application),
      ]),
    ),
    ...[...all.providers].flatMap((provider) =>
      about(provider.service, !direct.providers.has(provider), portsOf(provider, application)),
    ),
    ...shared.flatMap((key) => {
      const clause = `the programs that name Service ${key} need it`;
      const { service } = application.hosts.get(key)!;
      const exposed = workloadsBehind([service], application, "named");
      return about(service, false, [{ key: "optional", assumed: true, other: false, clause, exposed }]);
    }),
    ...subjects.flatMap((subject) => about(subject, false, endpointDelayOf(subject, application))),
  ];
}

function workloadsBehind(...scope: Parameters<typeof scopeOf>): readonly string[] {
  return [...scopeOf(...scope).programs.keys()];
}

function endpointDelayOf(entryPoint: KubeObject, { endpointDelays }: Application): readonly Reading[] {
  const delay = endpointDelays.get(displayNameOf(entryPoint));
  const clause = `the class of ${displayNameOf(entryPoint)} is a load balancer that follows the endpoints after ${CLOUD_SECONDS} s`;
  return delay?.isWeak ? [{ key: "endpointDelay", assumed: delay.value, other: CLOUD_SECONDS, clause }] : [];
}

/**
 * Returns the Services that several programs name and none seems to need, such as a collector of traces. One statement
 * about such a Service replaces one about each program.
 */
function sharedMentionsOf(programs: readonly Program[]): readonly string[] {
  const named = programs.flatMap(({ mentions }) => mentions.filter(({ isHidden }) => !isHidden));
  const keys = named.flatMap(({ value }) => (value.length === 1 ? value : []));
  const isNeeded = (key: string) => programs.some(({ needs }) => needs.some(({ value }) => value.includes(key)));
  return [...new Set(keys)].filter((key) => keys.indexOf(key) < keys.lastIndexOf(key) && !isNeeded(key));
}

function needsOf(
  { object, needs, mentions }: Program,
  shared: readonly string[],
  application: Application,
): readonly Reading[] {
  const { hosts } = application;
  // Of several Services for the same pods, a headless one lets the client fail over, as the guess does.
  const keyOf = ({ value }: Fact<Dependency>) =>
    value.find((key) => hosts.get(key)?.service.spec.clusterIP === "None") ?? value[0]!;
  const possible = [...needs, ...mentions].filter(({ isWeak }) => isWeak);
  if (possible.every((need) => shared.includes(keyOf(need)))) return [];
  const assumed = needs.filter(({ isWeak }) => !isWeak).map(keyOf);
  const servicesOf = (some: typeof possible) => some.map((need) => hosts.get(keyOf(need))!.service);
  const readingWith = (some: typeof possible) => {
    const named = some.map((need) => `${keyOf(need)} (${need.evidence})`);
    // A line with this reading must not deny a Service that the manifests name.
    const kept = possible.filter((need) => some.includes(need) || !need.isHidden);
    return {
      other: [...new Set([...assumed, ...kept.map(keyOf)])],
      clause: `${displayNameOf(object)} also needs ${joinNames(named, 3)}`,
    };
  };
  const narrowTo = (causes: readonly string[]) => {
    const failing = possible.filter((need) =>
      workloadsBehind(servicesOf([need]), application, "measured").some((one) => causes.includes(one)),
    );
    return readingWith(failing.length > 0 ? failing : possible);
  };
  const exposed = workloadsBehind(servicesOf(possible), application, "named");
  const ruledOut = possible.map((need) => ({ ...need, value: keyOf(need) }));
  return [{ key: "needs", assumed, ...readingWith(possible), exposed, ruledOut, narrowTo }];
}

/** The least start that is tried for a program whose probes set no bound. It is that of the slowest known program. */
const SLOW_START_SECONDS = 120;

/** Doubts a start that is not stated. The other reading is the longest one that the probes allow. */
function startOf({ object, servers, start }: Program): readonly Reading[] {
  if (start?.isStated) return [];
  const assumed = start?.value.seconds ?? 0;
  const starting = containersOf(object).filter(({ name }) => name === servers[0] || name === start?.value.container);
  const allowed = Math.max(...starting.map(allowedStartSeconds));
  const isBounded = Number.isFinite(allowed);
  const other = Math.min(SECONDS_MAX, isBounded ? allowed - 1 : Math.max(SLOW_START_SECONDS, 2 * assumed));
  const who = `${displayNameOf(object)}${starting.every(isUnprobed) ? ", which has no readiness probe," : ""}`;
  const clause = `${who} takes ${other} s to start${isBounded ? ", as its probes allow" : ""}`;
  return other > assumed ? [{ key: "start", assumed, other, clause }] : [];
}

/** Doubts that a program ends as soon as it stops answering, if the next pod may have to wait for that. */
function exitOf({ object, exit, shutdown }: Program): readonly Reading[] {
  const assumed = Math.max(ORDINARY.stopsAfterMs / 1000, ...shutdown.map(({ value }) => value.seconds));
  const other = Math.min(SECONDS_MAX, podSpecOf(object)?.terminationGracePeriodSeconds ?? 30);
  const clause = `${displayNameOf(object)} takes its whole grace period of ${other} s to exit`;
  return exit === null && delaysSuccessor(object) && other > assumed ? [{ key: "exit", assumed, other, clause }] : [];
}

/** Whether a terminating pod may hold something that the next one needs: its name, its volume or its place on a node. */
function delaysSuccessor(workload: KubeObject): boolean {
  const { podAntiAffinity } = podSpecOf(workload)?.affinity ?? {};
  return (
    !surgesInRollouts(workload, desiredPodCount(workload)) ||
    claimNamesOf(workload).length > 0 ||
    (podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).length > 0 ||
    containersOf(workload).some(({ ports = [] }) => ports.some(({ hostPort }) => hostPort))
  );
}

function timingsOf({ object, container, servers, shutdown, preStop }: Program): readonly Reading[] {
  const name = displayNameOf(object);
  const containers = containersOf(object);
  const isGuessed = ({ value, isStated }: Fact<{ container: string }>) =>
    !isStated && servers.includes(value.container);
  const readings: Reading[] = [];

  const hook = preStop.filter(isGuessed).find(({ value }) => value.seconds > value.certainSeconds!);
  if (hook !== undefined) {
    const { seconds, certainSeconds = 0 } = hook.value;
    const clause = `the preStop hook of ${name} takes only ${certainSeconds} s`;
    readings.push({ key: "preStop", assumed: seconds, other: certainSeconds, clause });
  }

  const delay = shutdown.find(isGuessed);
  if (delay !== undefined) {
    const clause = `${name} stops answering at SIGTERM, in spite of ${delay.evidence}`;
    readings.push({ key: "shutdown", assumed: delay.value.seconds, other: 0, clause });
  }

  if (container.isWeak) {
    const careOf = (one: Container) => Number(one.lifecycle?.preStop !== undefined) + Number(!isUnprobed(one));
    const [careless] = containers.filter((one) => one.name !== container.value).sort((a, b) => careOf(a) - careOf(b));
    const clause = `container ${careless!.name} answers for ${name} (${container.evidence})`;
    readings.push({ key: "container", assumed: container.value, other: careless!.name, clause });
  }
  return readings;
}

/** Doubts that several pods need no majority, and the votes of an arbiter, which only its name suggests. */
function quorumOf({ object, quorum, mayHaveQuorum }: Program): readonly Reading[] {
  if (mayHaveQuorum) {
    const clause = `${displayNameOf(object)} needs a majority of its pods`;
    return [{ key: "quorum", assumed: false, other: true, clause }];
  }
  const [, ...arbiters] = quorum?.value.workloads ?? [];
  if (quorum === null || arbiters.length === 0) return [];
  const clause = `${joinNames(arbiters)} does not vote for ${displayNameOf(object)}`;
  return [{ key: "quorum", assumed: Math.max(1, quorum.value.majority - arbiters.length), other: true, clause }];
}

/** Doubts that a port is only for monitoring, if that spares it the failures of its container or of its dependencies. */
function portsOf(
  { service, workloads, clientPorts, isForMetrics, arePortsStated }: Provider,
  { programs }: Application,
): readonly Reading[] {
  const { ports = [] } = service.spec;
  const used = isForMetrics ? [] : clientPorts;
  const unused = ports.filter((port) => !used.includes(port));
  const serversOf = (some: typeof ports) =>
    workloads.flatMap((one) =>
      some.map(({ port, targetPort }) => declaringContainerOf(one, targetPort || port) ?? one),
    );
  const hasGuesses = workloads
    .map((one) => programs.get(displayNameOf(one))!)
    .some(({ needs, mentions, quorum }) =>
      [...needs, ...mentions, quorum].some((fact) => fact !== null && !fact.isStated),
    );
  const matters =
    (isForMetrics && hasGuesses) ||
    (clientPorts.length > 0 && serversOf(unused).some((one) => !serversOf(used).includes(one)));
  if (arePortsStated || unused.length === 0 || !matters) return [];
  const numbersOf = (some: typeof ports) => [...new Set(some.map(({ port }) => port))];
  const clause = `clients use the port ${joinNames(unused.map(({ name, port }) => name || String(port)))} of ${displayNameOf(service)}`;
  return [{ key: "ports", assumed: numbersOf(used), other: numbersOf(ports), clause }];
}
