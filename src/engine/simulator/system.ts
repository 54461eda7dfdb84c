import type { Input, Machine, MachineTypes, Micros, ProcessId, RequestId } from "../../../models/kernel/index.ts";

export type { ClockProfile, DiskProfile, NetworkProfile } from "./profiles.ts";

export interface ProcessSpec<T extends MachineTypes> {
  readonly id: ProcessId;
  /** Processes of one host share its power and its clock, and talk without the network between them. */
  readonly host: string;
  readonly machine: Machine<T>;
  readonly config: T["config"];
}

/** A system to be simulated: its processes, and what the simulator has to know about them. */
export interface System<T extends MachineTypes> {
  /** Their order gives them their indexes in the world. */
  readonly processes: readonly ProcessSpec<T>[];
  /** What calendar clocks show at the start of a run, apart from their skew, in microseconds. Left out: 0. */
  readonly calendarStartUs?: number;
  /**
   * Whether messages between two processes use a connection (TCP): they arrive in order, at most once, and only at the
   * incarnation that they were sent to. They may still be lost, as when a connection breaks. Left out: all messages are
   * datagrams, or their senders reconnect by themselves.
   */
  connected?(from: ProcessId, to: ProcessId): boolean;
  /**
   * Whether two {@link connected} processes retransmit, as TCP does: lost messages arrive later, and those sent during
   * a partition arrive after it. Left out: never; processes retry by themselves.
   */
  retransmits?(from: ProcessId, to: ProcessId): boolean;
  /**
   * Whether a message between connected processes bypasses their connection, as over UDP: it may be lost, duplicated or
   * reordered without notice. Left out: none does.
   */
  isDatagram?(message: T["message"]): boolean;
  /**
   * The "connection refused" that answers this message if its receiver is not running. A host without power sends none.
   * Null, or left out: the sender waits for its timeout.
   */
  refusal?(message: T["message"]): T["message"] | null;
  /**
   * The "connection reset" that `told` gets when `ended` exits while its host stays up. Only processes that have sent
   * to `ended` over a connection get it. Null, or left out: they wait for their timeout.
   */
  reset?(ended: ProcessId, told: ProcessId): T["message"] | null;
  /**
   * Whether a process still receives and sends this message while its fsync hangs. All other inputs and effects wait,
   * in order. Left out: everything waits.
   */
  passesDisk?(message: T["message"]): boolean;
  /** For processes that take signals and may exit. */
  readonly supervision?: Supervision<T>;
  /** The kind of a message, as observers name it in their concerns. */
  messageKind(message: T["message"]): string;
  /** A more precise name than the kind, for coverage and for faults that name a message. Left out: the kind. */
  messageDetail?(message: T["message"]): string;
  /** A name that several kinds or details of message share, such as all writes. Faults may use it like a detail. */
  messageGroup?(message: T["message"]): string | null;
  /** A replacer for JSON.stringify that hides what traces must not show, such as secrets. */
  concealed?(this: void, key: string, value: unknown): unknown;
  /** 32 bits of a message's content, for the trace hash. */
  digestMessage(message: T["message"]): number;
  /** 32 bits of a state's content, for the trace hash. */
  digestState(state: T["state"]): number;
  /** Fields of the state that observers may name in their concerns, up to 31 of them. */
  readonly fields?: readonly string[];
  /** Which of {@link fields} differ between two states: their {@link fieldBits} combined by `|`. Goes with `fields`. */
  changed?(before: T["state"], after: T["state"]): number;
  /** The process that a role such as `leader` stands for at this moment, or null. Ids of processes never get here. */
  resolve(role: string, processes: readonly ProcessView<T>[]): ProcessId | null;
  /** Whether the system must tolerate the loss of these processes and their disks. Faults never destroy more. */
  survives(lost: ReadonlySet<ProcessId>, processes: readonly ProcessView<T>[]): boolean;
}

/** What a supervisor knows about processes. One that exits has the note `exit` as its last effect. */
export interface Supervision<T extends MachineTypes> {
  /** The message that a process gets from itself as SIGTERM. */
  readonly sigterm: T["message"];
  /** Whether a process that has exited by itself is started again. If not, it stays up with its last state. */
  restarts(process: ProcessView<T>): boolean;
  /** Whether a process that is up takes requests. */
  isReady(process: ProcessView<T>): boolean;
  readonly setup?: Setup<T>;
}

/** Processes that run to their end, one after the other, before the others start. It observes the world. */
export interface Setup<T extends MachineTypes> extends Observer<T> {
  /** The processes that start even before. */
  readonly services: readonly ProcessId[];
  readonly jobs: readonly ProcessId[];
  /** The message that a job gets from itself after its start. */
  readonly runToEnd: T["message"];
  /** The time that each job has. */
  readonly limitMs: number;
  /** Why a job that has exited or used up its time has failed; null if it has not. */
  failureOf(job: ProcessView<T>): string | null;
}

/**
 * The bit of each of {@link System.fields}, by name. `System.changed` compares the fields one by one and adds their
 * bits: a loop over a table of functions would take ten times as long, at every step of every process.
 */
export function fieldBits<const Fields extends readonly string[]>(fields: Fields) {
  return Object.fromEntries(fields.map((field, i) => [field, 1 << i])) as { readonly [F in Fields[number]]: number };
}

/** {@link System.messageDetail}, or else the kind. */
export function messageDetail<T extends MachineTypes>(system: System<T>, message: T["message"]): string {
  return system.messageDetail === undefined ? system.messageKind(message) : system.messageDetail(message);
}

/**
 * Whether a message goes by a name: its kind, its group, its detail, or the first words of its detail (`apiCall create` stands for
 * `apiCall create pods`).
 */
export function isMessageNamed<T extends MachineTypes>(
  system: System<T>,
  message: T["message"],
  name: string,
): boolean {
  if (system.messageKind(message) === name || system.messageGroup?.(message) === name) return true;
  const detail = messageDetail(system, message);
  return detail === name || detail.startsWith(`${name} `);
}

/** A process as properties see it. Do not change it. */
export interface ProcessView<T extends MachineTypes> {
  readonly id: ProcessId;
  readonly index: number;
  readonly host: string;
  /** down: crashed, and may restart. dead: lost permanently. */
  readonly status: "up" | "down" | "dead";
  /** It runs but stays cut off from all others after the heal, so nobody waits for it. */
  readonly apart?: boolean;
  /** How often the process has ended. */
  readonly incarnation: number;
  /** The total length of the pauses from which it has resumed. */
  readonly pausedUs?: Micros;
  /** The state of its machine; the last one if it is not up. */
  readonly state: T["state"];
  /** The state that would certainly survive a power failure now. */
  readonly durable: T["durable"];
  readonly config: T["config"];
}

/** The events that an observer needs, so that the world can skip all other calls. An absent field excludes nothing. */
export interface Concerns {
  /** `onStep` is called only if one of these {@link System.fields} has changed, compared by identity. */
  readonly changes?: readonly string[];
  /** Beside `changes`: `onStep` is also called when a process receives a message of one of these kinds. */
  readonly received?: readonly string[];
  /** `onSend` is called only for messages of these kinds. */
  readonly messages?: readonly string[];
  /** `onNote` is called only for these notes. */
  readonly notes?: readonly string[];
}

/** Watches a world. Properties do, for instance. */
export interface Observer<T extends MachineTypes> {
  readonly concerns?: Concerns;
  /** A process has started. Its first effects are not carried out yet. */
  onBoot?(process: ProcessView<T>): void;
  /**
   * A process took an input. The effects are not carried out yet, and `process.state` is `after`. This is a hot path:
   * return at once if nothing of interest changed.
   */
  onStep?(process: ProcessView<T>, before: T["state"], after: T["state"], input: Input<T>): void;
  /** A process ended. `process.state` is its last state, `process.durable` what is left on its disk. */
  onCrash?(process: ProcessView<T>): void;
  /** A client's request reached a process. */
  onRequest?(process: ProcessView<T>, id: RequestId, body: T["request"]): void;
  /** A client's request was lost because the process was down, or ended before it took the request. */
  onRequestLost?(process: ProcessView<T>, id: RequestId): void;
  /** A process answers a client. */
  onReply?(process: ProcessView<T>, id: RequestId, response: T["response"]): void;
  /** A machine noted that it took a rule. */
  onNote?(process: ProcessView<T>, name: string): void;
  /** A process hands a message to the network. */
  onSend?(process: ProcessView<T>, to: ProcessId, message: T["message"]): void;
  /** A fault of this kind begins. */
  onFault?(kind: string): void;
}
