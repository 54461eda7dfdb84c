/** Containers run no code, so the user says what they log, and what they answer to `exec` and on their ports. */
import type { KubeObject, Pod } from "../../../../../models/machinery/kinds/index.ts";

/** What every answer may depend on. */
export interface PodCall {
  /** The objects as an API server has them in its cache. */
  readonly cluster: {
    /** All objects of a resource: `pods`, `vaults.example.com`. */
    // biome-ignore lint/suspicious/noExplicitAny: a custom resource has the type that its user gives it
    list<O = any>(resource: string): readonly O[];
    // biome-ignore lint/suspicious/noExplicitAny: see above
    get<O = any>(resource: string, name: string, namespace?: string): O | undefined;
  };
  /** For what the answers have to remember. All share it, and each run begins with an empty one. */
  // biome-ignore lint/suspicious/noExplicitAny: its content is the user's
  readonly state: Record<string, any>;
}

/** A command that the operator runs in a container. */
export interface ExecCall extends PodCall {
  readonly pod: Pod;
  readonly container: string;
  readonly command: readonly string[];
  readonly stdin: string;
}

/** A request of the operator for the log of a container. */
export interface LogCall extends PodCall {
  readonly pod: Pod;
  readonly container: string;
}

/** The standard output of a command that succeeds, or all that it gives. */
export type ExecAnswer = string | { readonly stdout?: string; readonly stderr?: string; readonly exitCode?: number };

/** An HTTP request of the operator. */
export interface PortRequest extends PodCall {
  /** Null for a host outside the cluster. */
  readonly pod: Pod | null;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: string;
}

export interface PortResponse {
  /** [200] */
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text, or plain data that is sent as JSON. */
  readonly body?: unknown;
}

/** A TCP connection of the operator has opened, or has brought data. */
export interface PortData extends PodCall {
  /** Null for a host outside the cluster. */
  readonly pod: Pod | null;
  /** The same for all calls of one connection. */
  readonly connection: string;
  /** Empty when the connection has just opened. */
  readonly data: Buffer;
  write(data: string | Uint8Array): void;
  close(): void;
}

/** A server of HTTP, a server of another protocol, or null for a port that refuses connections. */
export type PortAnswer = ((request: PortRequest) => PortResponse | undefined) | { tcp(call: PortData): void } | null;

/** The options of a simulation that stand in for the programs in pods. */
export interface PodAnswers {
  /** Answers the commands that the program runs in containers. Undefined: this command has no answer. */
  readonly exec?: (call: ExecCall) => ExecAnswer | undefined;
  /** Gives the logs of containers that the program reads. Undefined: this request has no answer. */
  readonly logs?: (call: LogCall) => string | undefined;
  /**
   * Answers the program's connections to pods and Services, by the port of the pod. A host outside the cluster has
   * the key `host:port`.
   */
  readonly ports?: Readonly<Record<number | string, PortAnswer>>;
}

/** The answers of one run, with what they remember, and the calls that had none. */
export interface RunAnswers extends PodAnswers {
  readonly state: PodCall["state"];
  /** Sentences, each with the option that would help. */
  readonly unanswered: Set<string>;
}

/** What the code of one connection may do in a step of the API server that carries it. */
export interface Line {
  readonly answers: RunAnswers;
  readonly objects: {
    get(resource: string, namespace: string, name: string): KubeObject | null;
    list(resource: string, namespace: string): readonly KubeObject[];
  };
  /** One character stands for one byte. */
  write(bytes: string): void;
}

/** A connection to a container. It returns itself for the next bytes, or null if it closes. */
export type Stream = (bytes: string, line: Line) => Stream | null;

/**
 * The answer of one of the user's functions. Undefined: it has none, and that is recorded.
 *
 * @param what the call: `GET / on port 80`
 */
export function askUser<Answer>(
  { answers, objects }: Line,
  option: keyof PodAnswers,
  what: string,
  ask: (call: PodCall) => Answer | undefined,
): Answer | undefined {
  const cluster = {
    list: (resource: string) => objects.list(resource, ""),
    get: (resource: string, name: string, namespace = "default") =>
      objects.get(resource, namespace, name) ?? objects.get(resource, "", name) ?? undefined,
  } as PodCall["cluster"];
  try {
    const answer = ask({ cluster, state: answers.state }) ?? undefined;
    if (answer instanceof Promise) throw new Error("it must answer at once, and returns a promise");
    if (answer === undefined) answers.unanswered.add(`${what} has no answer: give one in the option ${option}`);
    return answer;
  } catch (error) {
    answers.unanswered.add(`${what} has no answer, because the option ${option} fails: ${error}`);
    return undefined;
  }
}

export function bytesOf(data: string | Uint8Array): string {
  return Buffer.from(data).toString("latin1");
}

export function textOf(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}
