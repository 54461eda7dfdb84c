/** What users write: async functions that act as clients of a program. */
import type { ProcessId } from "../../../models/kernel/index.ts";
import type { Arbitrary } from "../../engine/harness/fast-check.ts";
import type { HttpRequest, HttpResponse } from "../sandbox/node/http.ts";

/** Where a request goes, and how long its client waits. */
export interface SendOptions {
  /** Left out: {@link Client.host}. */
  readonly host?: ProcessId;
  /** Headers beside those of the request and of {@link Client.headers}. */
  readonly headers?: Readonly<Record<string, string>>;
  /** How long to wait for the response, in milliseconds of virtual time [10,000]. */
  readonly timeoutMs?: number;
}

/** One client of a program, with its own cookies. Its function may wait only for the promises of these methods. */
export interface Client {
  /** Its number in the run, from 0. */
  readonly n: number;
  /** The host that it asks unless a request names another. */
  readonly host: ProcessId;
  /** All hosts that clients ask. */
  readonly hosts: readonly ProcessId[];
  /** Headers for all its later requests: `client.headers.authorization = token`. */
  readonly headers: Record<string, string>;
  /** An object for all clients of one run. A variable of the module would last into the next run. */
  // biome-ignore lint/suspicious/noExplicitAny: its fields are the user's own
  readonly shared: Record<string, any>;
  /**
   * Sends a request, and gives the response, whatever its status.
   *
   * @throws NoAnswerError if there is none. Unless the client catches that, it ends there, which is no violation
   */
  send(request: HttpRequest, options?: SendOptions): Promise<HttpResponse>;
  /**
   * Sends a request again every half second while there is no response or its status is 500 or above. After 40 tries,
   * the client gives up. For steps that may be repeated, such as a login.
   */
  retry(request: HttpRequest, options?: SendOptions): Promise<HttpResponse>;
  get(path: string, options?: SendOptions): Promise<HttpResponse>;
  delete(path: string, options?: SendOptions): Promise<HttpResponse>;
  /** @param body text, or plain data that is sent as JSON */
  post(path: string, body?: unknown, options?: SendOptions): Promise<HttpResponse>;
  put(path: string, body?: unknown, options?: SendOptions): Promise<HttpResponse>;
  patch(path: string, body?: unknown, options?: SendOptions): Promise<HttpResponse>;
  /** Waits in virtual time. */
  sleep(ms: number): Promise<void>;
  /** Ends the client without a violation, for example after a status 503. Reports count it as one that gave up. */
  giveUp(reason?: string): never;
  /**
   * Records an operation in the history, with the result of `perform` as its output. Its outcome is `unknown` if
   * `perform` throws or its last response has a status of 500 or above, and `failed` if it throws after requests that
   * all had no effect.
   */
  operation<Output>(name: string, input: unknown, perform: () => Promise<Output>): Promise<Output>;
}

/** A request got no response: its host was down, did not listen, ended, or took too long. */
export class NoAnswerError extends Error {
  override readonly name = "NoAnswerError";
  /** `failed`: the request had no effect. `unknown`: it may have had one, or may still have one. */
  readonly outcome: "failed" | "unknown";

  constructor(message: string, outcome: "failed" | "unknown") {
    super(message);
    this.outcome = outcome;
  }
}

/** A client function with a generated input. {@link withInput} and `commands` make one. */
export interface GeneratedClient<Input = unknown> {
  readonly input: Arbitrary<Input>;
  run(client: Client, input: Input): Promise<unknown>;
}

/** What each client of a run does. A failed `expect` or `assert` is a violation. */
export type ClientBehaviour = ((client: Client) => Promise<unknown>) | GeneratedClient;

/**
 * A client with an input that is generated and shrunk with the faults, like the arguments of `fc.asyncProperty`.
 *
 *     client: withInput(fc.array(fc.nat(100)), async (client, amounts) => {
 *       for (const amount of amounts) await client.post("/deposits", { amount });
 *     })
 *
 * @param input gives plain data, because failure files store it as JSON
 */
export function withInput<Input>(
  input: Arbitrary<Input>,
  run: (client: Client, input: Input) => Promise<unknown>,
): GeneratedClient<Input> {
  return { input, run };
}
