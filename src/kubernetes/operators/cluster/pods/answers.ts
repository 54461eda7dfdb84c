/** Containers run no code, so the user says what they log, and what they answer to `exec` and on their ports. */
import type { ObjectReader } from "../../../../../models/apiserver/authorization/authorizer.ts";
import type { ProcessId } from "../../../../../models/kernel/index.ts";
import type { Pod } from "../../../../../models/machinery/kinds/index.ts";
import type { CallInterceptor } from "./calls.ts";
import type { ServiceState } from "./service-state.ts";

/**
 * The argument that is common to the user's functions in the options `exec`, `logs` and `ports`, which answer in place
 * of containers. It gives access to the cluster's objects and to state that lasts for one run.
 */
export interface PodCall {
  /** The objects as an API server has them in its cache. */
  readonly cluster: {
    /** All objects of a resource: `pods`, `vaults.example.com`. */
    // biome-ignore lint/suspicious/noExplicitAny: a custom resource has the type that its user gives it
    list<O = any>(resource: string): readonly O[];
    // biome-ignore lint/suspicious/noExplicitAny: see above
    get<O = any>(resource: string, name: string, namespace?: string): O | undefined;
  };
  /**
   * Mutable state that all of the user's answer functions share. It is empty at the start of each run. Conditions can
   * read it, and the built-in properties compare it like an object.
   */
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

/** The result of a command: the standard output of a successful one, or an object with its output and exit code. */
export type ExecAnswer = string | { readonly stdout?: string; readonly stderr?: string; readonly exitCode?: number };

/** An HTTP request of the operator. */
export interface PortRequest extends PodCall {
  /** The pod that gets the request, or null for a host outside the cluster. */
  readonly pod: Pod | null;
  readonly method: string;
  /** The path, including the query string. */
  readonly path: string;
  /** The request headers, by lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: string;
}

export interface PortResponse {
  /** The HTTP status code [200]. */
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text, or plain data that is sent as JSON. */
  readonly body?: unknown;
}

/** An event on one of the operator's TCP connections: it has opened, or data has arrived. */
export interface PortData extends PodCall {
  /** The pod that gets the request, or null for a host outside the cluster. */
  readonly pod: Pod | null;
  /** The id of the connection, which is the same in all calls for it. */
  readonly connection: string;
  /** The received bytes. Empty when the connection has just opened. */
  readonly data: Buffer;
  write(data: string | Uint8Array): void;
  close(): void;
}

/** The handler for a port: an HTTP handler, a TCP handler for another protocol, or null to refuse connections. */
export type PortAnswer = ((request: PortRequest) => PortResponse | undefined) | { tcp(call: PortData): void } | null;

/** The options of a simulation that stand in for the programs in pods. */
export interface PodAnswers {
  /**
   * Answers the commands that the program runs in running containers. The function gets `pod`, `container`, `command`
   * and the whole `stdin`, so a command cannot be interactive. It returns the output of a successful command,
   * `{ stdout, stderr, exitCode }`, or undefined if there is no answer. Like `logs` and `ports`, it also gets `cluster`,
   * with `get` and `list`, and `state`, an object that is empty at the start of each run.
   */
  readonly exec?: (call: ExecCall) => ExecAnswer | undefined;
  /**
   * Returns the whole log of a `container` of a `pod`, whatever part the program asks for. Return undefined if there is
   * no answer for a request.
   */
  readonly logs?: (call: LogCall) => string | undefined;
  /**
   * Answers the program's connections to pods and Services, by the port of the pod. A host outside the cluster has
   * the key `host:port`, and its `pod` is null. A function gets the `pod`, `method`, `path`, `headers` and `body` of an
   * HTTP/1.1 request, and returns `{ status, headers, body }`; a body that is not a string is sent as JSON. `{ tcp }`
   * gets `pod`, `connection` and `data`, first empty and then for each packet, and calls `write` and `close`. A
   * connection is refused if the answer is null, or if no ready pod is behind the address, even where DNS would not
   * know the name. An API server carries these connections, so its faults affect them too.
   */
  readonly ports?: Readonly<Record<number | string, PortAnswer>>;
}

/**
 * The user's functions that answer in place of containers (`exec`, `logs` and `ports`), together with the state that
 * they share in one run and the calls that they did not answer.
 */
export interface RunAnswers extends PodAnswers {
  readonly state: ServiceState;
  /** Set in a run that records the programs' calls, and injects faults into them. */
  intercept?: CallInterceptor;
  /** A sentence for each unanswered call, naming the option that could answer it. */
  readonly unanswered: Set<string>;
}

/**
 * The context passed to the handler of a program's connection to a container. It lets the handler read cluster objects,
 * call the user's answer functions, and send bytes back, during a step of the API server that forwards the connection.
 */
export interface Line {
  readonly answers: RunAnswers;
  /** The program that has opened the connection. */
  readonly program: ProcessId;
  readonly objects: ObjectReader;
  /** Sends bytes to the client, as a string with one character per byte. */
  write(bytes: string): void;
}

/**
 * The handler of a connection to a container. Returns the handler for the next bytes, or null to close the connection.
 */
export type Stream = (bytes: string, line: Line) => Stream | null;

/**
 * Calls one of the user's answer functions and returns its result. If that is undefined, records the call as
 * unanswered.
 *
 * @param what a description of the call: `GET / on port 80`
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
    const answer = ask({ cluster, state: answers.state.live }) ?? undefined;
    if (answer instanceof Promise) throw new Error("it must answer at once, and returns a promise");
    if (answer === undefined) answers.unanswered.add(`${what} has no answer: give one in the option ${option}`);
    return answer;
  } catch (error) {
    answers.unanswered.add(`${what} has no answer, because the option ${option} fails: ${error}`);
    return undefined;
  } finally {
    answers.state.takeSnapshot();
  }
}

/**
 * Returns the log of a started container, from the option `logs`. If that gives no answer, returns an empty log and
 * records the call as unanswered.
 *
 * @param name the container's name; empty if the pod has only one container
 */
export function logOf(pod: Pod, name: string, line: Line): string {
  const container = name || pod.spec.containers[0]!.name;
  const what = `a request for the log of the container ${container}`;
  return String(askUser(line, "logs", what, (call) => line.answers.logs?.({ ...call, pod, container })) ?? "");
}

export function bytesOf(data: string | Uint8Array): string {
  return Buffer.from(data).toString("latin1");
}

export function textOf(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}
