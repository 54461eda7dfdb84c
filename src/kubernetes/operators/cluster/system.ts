import type { ApiServerTypes } from "../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine, MachineTypes, ProcessId } from "../../../../models/kernel/index.ts";
import { hashData } from "../../../engine/simulator/hash.ts";
import type { System } from "../../../engine/simulator/system.ts";
import { CALENDAR_START_MS } from "../../../programs/sandbox/calendar.ts";
import type { ProgramConfig, ProgramTypes } from "../../../programs/sandbox/node/machine.ts";
import { connectionRefusal } from "../../../programs/sandbox/node/machine.ts";
import { tickTcpTimers } from "../../../programs/tcp-timers.ts";
import { withApiFaults } from "../../cluster/api-faults/machine.ts";
import { CLUSTER_SECRETS } from "../../cluster/scenario/scenario-secrets.ts";
import type { ClusterSpec, ManifestSpec } from "../../cluster/scenario/schema.ts";
import { apiServerWith } from "../../cluster/system/api-server-machine.ts";
import { clusterWithGuests } from "../../cluster/system/guests.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { changesServices, withHttpApi } from "./api-server.ts";
import { type ContainerState, containerMachine, digestContainer, inClusterConfig, programIn } from "./container.ts";
import type { Installation } from "./installation/index.ts";
import { RULES } from "./installation/manifests.ts";
import type { PodAnswers } from "./pods/answers.ts";
import { answersFor } from "./pods/unanswered.ts";
import { SecretCollector } from "./secret-collector.ts";
import { withAccountSettings } from "./service-account.ts";
import { reportIfUnsupported } from "./unsupported-requests.ts";
import type { ClusterView } from "./view.ts";
import { WEBHOOK_PROCESS } from "./webhook-calls.ts";

/** The types of all processes of a cluster, and of the programs beside it. */
export interface OperatorTypes extends MachineTypes {
  readonly state: ClusterTypes["state"] | ContainerState;
  readonly message: ClusterTypes["message"] | ProgramTypes["message"];
  readonly request: ClusterTypes["request"] | ProgramTypes["request"];
  readonly response: ClusterTypes["response"] | ProgramTypes["response"];
  readonly record: ClusterTypes["record"] | ProgramTypes["record"];
  readonly durable: ClusterTypes["durable"] | ProgramTypes["durable"];
  readonly config: ClusterTypes["config"] | ProgramConfig;
  /** The view of the cluster that is passed to conditions. */
  readonly view: ClusterView;
}

/**
 * The name of the state field that counts as changed when a program's state changes. Monitors list it in
 * `concerns.changes`.
 */
export const PROGRAM_FIELD = "program";

/** The name of the field that counts as changed when a call changes the `state` of `exec`, `logs` and `ports`. */
export const SERVICES_FIELD = "services";

export function isProgram(state: OperatorTypes["state"]): state is ContainerState {
  return state.kind === "program";
}

/** The message kinds that are network packets of programs. The models' messages have other kinds. */
const PACKETS: ReadonlySet<string> = new Set([
  ..."connect accept refused data end reset gone break durable datagram".split(" "),
] satisfies string[]);

export function isPacket(message: OperatorTypes["message"]): message is ProgramTypes["message"] {
  return PACKETS.has(message.kind);
}

const SERVER = apiServerWith(RULES);

/** Wraps an API server to change its behaviour. The wrapper sees a program's requests as messages from that program. */
export type ServerWrapper = (server: Machine<ApiServerTypes>) => Machine<ApiServerTypes>;

/**
 * Creates the system for a scenario: a cluster whose API servers also serve HTTP, and the programs on their own hosts,
 * installed as their manifests specify.
 *
 * @param own the programs' configs from the simulation's options, which take precedence over the manifests
 */
export function operatorSystem(
  { system, calendarStartMs = CALENDAR_START_MS }: { readonly system: ClusterSpec; readonly calendarStartMs?: number },
  own: readonly ProgramConfig[],
  { account, podOf, settingsOf, imageFiles, webhookHosts }: Installation,
  answers: PodAnswers,
  wrap: ServerWrapper = (server) => server,
): System<OperatorTypes> {
  const { apiServers } = topologyOf(system);
  const programs = [...own, ...webhookHosts.map((id) => ({ ...own[0]!, id }))].map((given) => {
    const settings = settingsOf?.(given.id);
    const config = {
      ...(settings && { args: settings.args }),
      files: { ...imageFiles, ...settings?.files },
      ...given,
      env: { ...settings?.env, ...given.env },
      ...((settings !== undefined || answers.ports !== undefined) && { gateway: apiServers }),
      calendarStartMs,
    };
    return inClusterConfig(config, apiServers, account, settings?.authority);
  });
  const ids = programs.map(({ id }) => id);
  const isOfProgram = new Set<ProcessId>(ids);
  const machine = containerMachine as unknown as Machine<OperatorTypes>;
  const guests = programs.map((config) => ({ id: config.id, host: config.id, machine, config }));
  const server = wrap(withApiFaults(SERVER, (client) => isOfProgram.has(client)));
  const served = withHttpApi(server, {
    programs: isOfProgram,
    hasAccount: account !== null,
    namespace: account?.namespace ?? "default",
    answers: answersFor(programs, answers),
    onAnswer: (id, response) => reportIfUnsupported(programs[ids.indexOf(id)]!, response),
    rebootsSilently: programs.some(({ variations }) => variations?.silentReboots),
  });
  const api = { machine: served, webhooks: WEBHOOK_PROCESS };
  const spec = podOf === null ? system : withPods(system, ids.map(podOf) as unknown as ManifestSpec[]);
  const cluster = clusterWithGuests<OperatorTypes>(account === null ? spec : withAccountSettings(spec), api, guests);
  const fields = [...cluster.fields!, PROGRAM_FIELD, SERVICES_FIELD];
  const programBit = 1 << fields.indexOf(PROGRAM_FIELD);
  const servicesBit = 1 << fields.indexOf(SERVICES_FIELD);
  const isTcp = (from: ProcessId, to: ProcessId) => isOfProgram.has(from) || isOfProgram.has(to);
  return {
    ...cluster,
    ...(programs.length > 0 && { secrets: { ...CLUSTER_SECRETS, collector: (found) => new SecretCollector(found) } }),
    connected: (from, to) => isTcp(from, to) || cluster.connected!(from, to),
    retransmits: isTcp,
    ...(programs.some(({ variations }) => variations?.tcpTimers) && {
      everySecond: (world) => tickTcpTimers(world, ({ state }) => (isProgram(state) ? programIn(state) : null)),
    }),
    isDatagram: ({ kind }) => kind === "datagram",
    refusal: (message) => (isPacket(message) ? connectionRefusal(message) : cluster.refusal!(message)),
    reset: (ended, told) => (isTcp(ended, told) ? { kind: "gone" } : cluster.reset!(ended, told)),
    passesDisk: (message) => !isPacket(message) && cluster.passesDisk!(message),
    digestMessage: (message) => (isPacket(message) ? hashData(message) : cluster.digestMessage(message)),
    digestState: (state) => (isProgram(state) ? digestContainer(state) : cluster.digestState(state)),
    fields,
    changed(before, after) {
      if (isProgram(after)) return before === after ? 0 : programBit;
      const ofServices = after.kind === "apiServer" && changesServices(before, after) ? servicesBit : 0;
      return cluster.changed!(before, after) | ofServices;
    },
  };
}

/**
 * Adds the operator's pods to the cluster's initial objects, before its webhook configurations. Webhooks are registered
 * last, because they cannot answer until the operator has started.
 */
function withPods(system: ClusterSpec, pods: readonly ManifestSpec[]): ClusterSpec {
  if (pods.length === 0) return system;
  const isWebhook = ({ kind }: ManifestSpec) => String(kind).endsWith("WebhookConfiguration");
  const first = system.objects.findIndex(isWebhook);
  return { ...system, objects: system.objects.toSpliced(first < 0 ? system.objects.length : first, 0, ...pods) };
}
