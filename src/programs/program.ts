import type { ProcessId } from "../../models/kernel/index.ts";
import type { Requests } from "../api/clients/workload.ts";
import type { RaftOption } from "../api/invariants/raft/status.ts";
import type { KernelVariations } from "../api/kernel-variations.ts";
import type { ConditionContext } from "../api/properties.ts";
import type { SuiteDefinition } from "../api/simulate.ts";
import type { Property } from "../engine/checkers/property.ts";
import { type Remark, remark } from "../engine/checkers/remarks.ts";
import { QUEUED_PGLITE } from "../engine/formats/scenario.ts";
import { joinNames, printable } from "../engine/narration/text.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import type { ProcessView, System } from "../engine/simulator/system.ts";
import type { World } from "../engine/simulator/world.ts";
import { clientAssertions } from "./clients/assertions.ts";
import type { ClientBehaviour } from "./clients/client.ts";
import { requestErrorOf } from "./clients/request-check.ts";
import { programWorkload } from "./clients/workload.ts";
import { closeConnections, connectionsOf, noticeOfRefusal } from "./connections.ts";
import { staysUp } from "./deployment/exits.ts";
import type { DeploymentOptions } from "./deployment/options.ts";
import type { FileSystem } from "./disk/durability.ts";
import { diskExemption, diskFaultOf, programStorage } from "./disk/storage.ts";
import { assertionsIn, binariesOf, remarksOnBuilds } from "./go-programs.ts";
import { awaitRecovery } from "./late-recovery.ts";
import { hostsOf, type MessageOptions } from "./messages/options.ts";
import { isNetworkMessage, MESSAGE_GROUP } from "./messages/protocol.ts";
import { sampleTimers } from "./pending-timers.ts";
import { ProgramNarrator } from "./program-narrator.ts";
import { applySettings, type ProgramSettings, stringifyValues } from "./program-settings.ts";
import { goroutinePause } from "./sandbox/go/kernel/pauses.ts";
import { loadGrpcMethods } from "./sandbox/grpc/proto.ts";
import { programMachine } from "./sandbox/machine.ts";
import {
  connectionRefusal,
  digestProgram,
  type HttpRequest,
  type ProgramTypes,
  realmOfState,
} from "./sandbox/node/machine.ts";
import { runsGo } from "./sandbox/node/program-config.ts";
import { FIRST_EPHEMERAL_PORT, LOCAL_PEERS } from "./sandbox/node/realm/sockets.ts";
import { loadResident } from "./sandbox/node/resident.ts";
import { checkPlatform } from "./sandbox/node/self-test.ts";
import { isGo, prepareProgram } from "./sandbox/programs.ts";
import type { Service } from "./sandbox/service.ts";
import { guardProperties } from "./sandbox-limits.ts";
import { tickTcpTimers } from "./tcp-timers.ts";

/** An ordinary Node or Go program on several hosts. `simulate` needs only `program` and `nodes`. */
export interface ProgramSimulation extends ProgramSettings, DeploymentOptions, MessageOptions {
  /**
   * The main file in JavaScript or TypeScript, the folder of a Go main package, or a module from `seatrial build`. A
   * path is relative to the directory in which the command runs. A URL, such as
   * `new URL("./server.ts", import.meta.url)`, works from everywhere.
   */
  readonly program: string | URL;
  /** The number of hosts that run the program. They are called `n1`, `n2`, …, and find each other by these names. */
  readonly nodes: number;
  /**
   * Invariants and liveness properties. `state.exports` has the program's exports, `state.seen` its answer to `probe`.
   */
  readonly properties: readonly Property<ProgramTypes>[];
  /**
   * For your own Raft implementation: reads a process's term, role, log and commit index. Adds the Raft properties, and
   * aims faults at the leader.
   */
  readonly raft?: RaftOption<ProgramTypes>;
  /**
   * Returns the n-th request of a run, starting at 0; or a fast-check arbitrary of requests. Requests go to the
   * program's `port`. By default, there are none.
   */
  readonly request?: Requests<HttpRequest>;
  /**
   * An async function that sends requests and uses their answers. Several of them run side by side. `withInput` and
   * `commands` give it a generated input.
   */
  readonly client?: ClientBehaviour;
  /**
   * The `.proto` files or descriptor sets of a Go program's gRPC services, which requests and probes may then call. A
   * folder in the list is searched for imports.
   */
  readonly proto?: string | URL | readonly (string | URL)[];
  /**
   * Statuses of 400 or above that the test provokes on purpose, such as 403 for a forbidden request. Without them, a
   * campaign is undecided if a route always fails, or if most responses are server errors. Add "no answer" if requests
   * hang on purpose, as long polls do.
   */
  readonly expectedStatuses?: readonly (number | "no answer")[];
  /**
   * Whether the program may need `probe` to recover, as with read repair. By default, liveness properties must hold
   * before the first probe, or at the first answers if they read them.
   */
  readonly probeMayRepair?: boolean;
  /** The hosts that clients send requests to. Defaults to all hosts that run the program. */
  readonly requestTo?: readonly ProcessId[];
  /**
   * Databases and other programs that the tested program uses. Each runs on a host named after its key: `{ cache:
   * redis() }` is reachable at `cache:6379`.
   */
  readonly services?: Readonly<Record<ProcessId, Service>>;
  /**
   * Services that the program also finds on `localhost`, at their usual ports: `["db"]` for `localhost:5432`. With the
   * names of its own hosts, it finds there every port on which one of them listens.
   */
  readonly localhost?: readonly ProcessId[];
  /**
   * Kinds of fault to inject (`seatrial list` shows them) [kill, crash, partition, pause, storm, clog, terminate,
   * rollingRestart, reset, halfOpen].
   */
  readonly faults?: readonly Fault["kind"][];
  /**
   * The guarantees of the disk in a power failure: those that ext4 and XFS have in common, or only those of POSIX
   * [journaling].
   */
  readonly fileSystem?: "journaling" | "posix";
  /**
   * Whether a program may exit by itself, in which case a supervisor restarts it if it has failed. By default, an exit
   * is a violation, except after SIGTERM or a disk fault.
   */
  readonly mayExit?: boolean;
  /**
   * How long faults and requests go on, in milliseconds of virtual time [5000, and longer in runs with a fault that
   * outlasts a lock or timer].
   */
  readonly chaosMs?: number;
  /**
   * The time limit for liveness properties after the faults have ended, in milliseconds [30,000, or three times the
   * longest lock or timer; a run that has not converged by then also waits for its pending timers].
   */
  readonly settleMs?: number;
}

/** A client's TLS connection has no handshake, so grpc-go must not insist on a negotiated protocol. */
const GRPC_ENV = { GRPC_ENFORCE_ALPN_ENABLED: "false" };

const TCP_TIMERS: Partial<System<ProgramTypes>> = {
  everySecond: (world) => tickTcpTimers(world, ({ state }) => realmOfState(state)),
};

/** The definition of a suite that runs a program. */
export function programSuiteDefinition(simulation: ProgramSimulation): SuiteDefinition<ProgramTypes> {
  const { program, request, client, proto, expectedStatuses, mayExit = false, settleMs = 30_000, ...rest } = simulation;
  const { probe, services = {} } = simulation;
  const ids = hostsOf(simulation);
  const beside = Object.keys(services);
  const formatters = Object.fromEntries(beside.map((name) => [name, services[name]!.wording]));
  const spared = beside.filter((name) => services[name]!.mayFail === false);
  for (const name of beside) checkServiceName(name, ids);
  const requestTo = simulation.requestTo ?? ids;
  const hasClients = request !== undefined || client !== undefined;
  const engines = beside.flatMap((name) =>
    services[name]!.engine === undefined ? [] : [[name, services[name]!.engine]],
  );
  const local = localPorts(simulation.localhost ?? [], services, ids);
  const grpcMethods = proto === undefined ? undefined : loadGrpcMethods([proto].flat());
  // Prepare the programs now, so that the user learns at once if one cannot run.
  checkPlatform();
  const own = prepareProgram(program, simulation.go);
  const bundles = new Map(beside.map((name) => [name, prepareProgram(services[name]!.program)]));
  const programs = [own, ...bundles.values()];
  const goPeers = [...ids, ...beside].filter((id) => isGo(bundles.get(id) ?? own));
  if (proto !== undefined && goPeers.length === 0)
    throw new Error("proto: only Go programs can serve gRPC in the simulator");
  const probeError = probe?.grpc === undefined ? null : requestErrorOf(probe, isGo(own) ? grpcMethods : undefined);
  if (probeError !== null) throw new Error(`probe: ${probeError}`);
  const builtIn = builtInOf(services);
  const properties = [
    ...[...simulation.properties, ...assertionsIn(own)].map((property) => onNodes(property, ids)),
    ...(client === undefined ? [] : [clientAssertions({ client, hosts: requestTo.length > 0 ? requestTo : ids })]),
  ];
  return {
    ...rest,
    settleMs,
    machine: programMachine,
    properties: guardProperties(
      mayExit ? properties : [...properties, staysUp],
      builtIn,
      (process) => [
        ...((hasClients || probe !== undefined) && ids.includes(process.id) ? remarksOnPorts(process) : []),
        ...(ids.includes(process.id) ? remarksOnExports(process) : []),
      ],
      simulation.properties.some(({ kind }) => kind === "always"),
    ),
    // Services start before the programs that need them.
    ids: [...beside, ...ids],
    ...(spared.length > 0 && { struck: [...beside, ...ids].filter((id) => !spared.includes(id)) }),
    requestTo: hasClients ? requestTo : [],
    workload: programWorkload({ ids: [...beside, ...ids], asked: requestTo }, request, client, expectedStatuses),
    engines: Object.fromEntries(engines),
    remarks: (named) => [
      ...remarksOnBuilds(programs),
      ...beside.flatMap((name) => {
        const { remark: usual, remarkWithoutEngine = usual } = services[name]!;
        const limit = named[name] === undefined || named[name] === QUEUED_PGLITE ? remarkWithoutEngine : usual;
        return limit === undefined ? [] : [`${name} ${limit}`];
      }),
    ],
    configOf(id, seed, engine, given = {}) {
      const variations = { tcpTimers: true, ...given };
      const service = services[id];
      const { file, root } = bundles.get(id) ?? own;
      const settings =
        service === undefined
          ? applySettings(simulation, id, ids)
          : {
              ...applySettings({ ...simulation, env: {}, args: [], port: undefined }, id, ids),
              env: {
                ...stringifyValues(service.env),
                ...(builtIn.includes(id) && given.partialScans === false && { WHOLE_SCANS: "1" }),
              },
            };
      const peers = [...ids, ...beside];
      const config = {
        id,
        program: file,
        root,
        seed,
        peers,
        socketPeers: { programs: peers, remote: simulation.localhost?.includes(id) ? [] : peers },
        ...(goPeers.length > 0 && { goPeers }),
        variations: builtIn.includes(id) ? variationsOfDatabase(variations) : variations,
        ...(given.exitsWhenIdle?.includes(id) && { exitsWhenIdle: true }),
        ...settings,
        ...(grpcMethods !== undefined &&
          goPeers.includes(id) && { grpcMethods, env: { ...GRPC_ENV, ...settings.env } }),
        ...((service === undefined || !simulation.localhost?.includes(id)) && { services: local }),
      };
      const { resident } = service ?? {};
      return resident === undefined ? config : { ...config, resident: () => loadResident(id, resident(engine)) };
    },
    system: programSystem(simulation.fileSystem ?? "journaling", builtIn),
    systemOf: ({ tcpTimers = true } = {}) => (tcpTimers ? TCP_TIMERS : {}),
    fatalProperties: ["no-process-ends-by-itself", "every-step-returns"],
    more: {
      ...binariesOf(programs),
      probe: (world: World<ProgramTypes>, poll) => {
        sampleTimers(world, poll);
        if (probe === undefined || poll % PROBE_POLLS !== 0) return;
        for (const id of ids) world.request(id, `look${poll}.${id}`, { look: probe });
      },
      excuse: ({ processes }) => diskExemption(processes),
      extendWait: awaitRecovery(simulation.settleMs !== undefined),
      narrator: () => new ProgramNarrator(formatters),
    },
  };
}

/** Returns the parts of a system that give programs their connections, disks and goroutines. */
export function programSystem(fileSystem: FileSystem, builtIn: readonly ProcessId[]): Partial<System<ProgramTypes>> {
  return {
    connected: () => true,
    retransmits: () => true,
    isDatagram: (message) => message.kind === "datagram" || isNetworkMessage(message),
    messageGroup: (message) => (isNetworkMessage(message) ? MESSAGE_GROUP : null),
    refusal: connectionRefusal,
    noticeOfRefusal,
    reset: closeConnections,
    connectionsOf,
    storage: programStorage(fileSystem, builtIn),
    goroutinePause,
    printedLines: ({ printed }) => printed,
    faultShownBy(effect) {
      if (effect.kind === "persist") return diskFaultOf(effect.record);
      return effect.kind === "send" && effect.message.kind === "goroutinePaused" ? "pause" : undefined;
    },
    digestState: digestProgram,
  };
}

/** seatrial's own databases are not under test, so they get only the variations that their clients can notice. */
function variationsOfDatabase({
  silentReboots = false,
  lostCloses = false,
  newProcessIds = false,
  tcpTimers = false,
}: KernelVariations): KernelVariations {
  return { silentReboots, lostCloses, newProcessIds, tcpTimers };
}

/** Maps each local address, such as `localhost:5432`, to the service behind it. */
function localPorts(
  names: readonly ProcessId[],
  services: Readonly<Record<ProcessId, Service>>,
  ids: readonly ProcessId[],
) {
  const local: Record<string, readonly ProcessId[]> = {};
  const peers = ids.filter((id) => names.includes(id));
  for (const name of new Set(names.filter((one) => !peers.includes(one)))) {
    const port = Object.hasOwn(services, name) ? services[name]!.port : undefined;
    if (port === undefined)
      throw new Error(
        `localhost: ${printable(JSON.stringify(name))} is no service with a port, and none of the hosts ${joinNames(ids)}`,
      );
    const [other] = local[`localhost:${port}`] ?? [];
    if (other !== undefined) throw new Error(`localhost: ${other} and ${name} both have the port ${port}`);
    local[`localhost:${port}`] = [name];
  }
  return peers.length === 0 ? local : { ...local, [LOCAL_PEERS]: peers };
}

/** Returns a remark if clients may be talking to the wrong one of a host's ports. */
function remarksOnPorts({ state, config }: ProcessView<ProgramTypes>): readonly Remark[] {
  if (state === null || config.port !== undefined) return [];
  const ports = realmOfState(state).status.ports.filter((port) => port < FIRST_EPHEMERAL_PORT);
  if (ports.length < 2) return [];
  return [remark("port/ambiguous", ports.map(String))];
}

/** The length of an export as JSON from which copying it takes longer than a usual step. */
const LARGE_EXPORT = 20_000;

function remarksOnExports({ state, config }: ProcessView<ProgramTypes>): readonly Remark[] {
  if (runsGo(config) || config.channel === "library") return [];
  return Object.entries(state?.exports ?? {})
    .filter(([, value]) => (JSON.stringify(value)?.length ?? 0) > LARGE_EXPORT)
    .map(([name]) => remark("runs/large-export", printable(name)));
}

function checkServiceName(name: string, ids: readonly ProcessId[]): void {
  if (ids.includes(name)) throw new Error(`services: ${name} is the name of a host that runs the program`);
  if (!/^[a-z][a-z0-9-]*$/.test(name))
    throw new Error(`services: ${JSON.stringify(name)} is no name of a host: use a-z, 0-9 and -`);
}

/**
 * Wraps a property so that its `processes` are only the hosts that run the program. The services are passed separately.
 */
function onNodes(property: Property<ProgramTypes>, ids: readonly ProcessId[]): Property<ProgramTypes> {
  return {
    ...property,
    monitor(context) {
      const processes = context.processes.filter(({ id }) => ids.includes(id));
      const neighbours = context.processes.filter(({ id }) => !ids.includes(id));
      const seen: ConditionContext<ProgramTypes> = { ...context, processes, neighbours };
      return property.monitor(seen);
    },
  };
}

/**
 * While a run waits for the system to converge, the user's `probe` request is sent to every host once every this many
 * convergence polls.
 */
const PROBE_POLLS = 5;

/** Returns the names of the services that are part of seatrial. */
export function builtInOf(services: Readonly<Record<ProcessId, Service>>): readonly ProcessId[] {
  const folder = new URL("./sandbox/", import.meta.url).href;
  return Object.keys(services).filter((name) => String(services[name]!.program).startsWith(folder));
}
