/**
 * Runs client functions in virtual time. A run is a synchronous loop, so each event that wakes a client must also run
 * all pending promise callbacks before it ends. V8 does that only outside a promise job: see `Suite.hasAsyncClients`.
 */

import type { Micros, ProcessId } from "../../../models/kernel/index.ts";
import { type ClientCall, type HistoryContext, historyOf } from "../../api/clients/history.ts";
import { mistake } from "../../api/conditions.ts";
import { watchPromise } from "../../api/mistakes/missing-await.ts";
import { ConditionError } from "../../engine/harness/run/condition-error.ts";
import { requestId } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { addCount } from "../../engine/simulator/collections.ts";
import { hashData } from "../../engine/simulator/hash.ts";
import { randomInt, randomUniform, type StreamKey, streamKey } from "../../engine/simulator/random.ts";
import type { HttpRequest } from "../sandbox/node/http.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import { settlePromises } from "../sandbox/node/settle-promises.ts";
import { type Client, NoAnswerError } from "./client.ts";
import { type ClientPort, createClient, GiveUp } from "./handle.ts";
import type { HttpCallTracker, OpenStream } from "./http-calls.ts";
import type { StreamPort } from "./stream.ts";

type Call = ClientCall<ProgramTypes>;

/** The part of the simulator that clients need. */
export interface ClientWorld {
  readonly now: Micros;
  readonly originUs?: Micros;
  readonly processes: readonly { readonly id: ProcessId }[];
  readonly hash: { add(value: number): void };
  process(id: ProcessId): {
    readonly config: ProgramTypes["config"];
    readonly clock: { read(now: Micros): { readonly wall: Micros } };
  };
  schedule(atUs: Micros, action: () => void): void;
  tell(text: () => string): void;
}

export type ClientCalls = Pick<HttpCallTracker, "ledger" | "send" | "open" | "control" | "cancel" | "end">;

/** The state of one invocation of the user's client function. */
interface Running {
  readonly name: string;
  /** The position in the workload of the operation that started this client. */
  readonly index: number;
  readonly key: StreamKey;
  readonly ended: Call[];
  /** The calls that have ended and the streams, in the order in which the client has last heard of them. */
  readonly heard: Set<Call>;
  readonly streams: StreamPort[];
  /** The number of requests and sleeps so far. */
  waits: number;
  requests: number;
  draws: number;
  state: "running" | "finished" | "gave up" | "stopped" | "failed";
}

/** The range of the one-way latency, both for a request to its host and for the response. */
const LATENCY_US = { min: 50, max: 1000 };
/**
 * The maximum number of requests and sleeps per client. Without a limit, an endless loop would make every run as slow
 * as possible.
 */
const WAITS_MAX = 1000;

const runners = new WeakMap<object, ClientRunner>();

export function runnerOf(run: HistoryContext<ProgramTypes>): ClientRunner {
  return runners.get(historyOf(run))!;
}

/** Replaces a request of a client function before it is sent. */
export type RequestEdit = (client: string, request: HttpRequest) => HttpRequest;

/** Makes the client functions of a run send edited requests. */
export function editRequests(run: HistoryContext<ProgramTypes>, edit: RequestEdit): void {
  runnerOf(run).edit = edit;
}

export class ClientRunner {
  edit: RequestEdit = (_client, request) => request;
  /**
   * Called with the error that a client throws. If it is null, as in the run that only observes the system, such a
   * client just ends.
   */
  onFailure: ((name: string, error: unknown, calls: readonly Call[]) => void) | null = null;
  readonly scenario: Scenario;
  readonly #world: ClientWorld;
  readonly #calls: ClientCalls;
  readonly #hosts: readonly ProcessId[];
  readonly #clients: Running[] = [];
  readonly #shared = {};
  readonly #failures: (readonly [Running, unknown])[] = [];
  /**
   * The time at which clients are stopped. They get half of the settle phase, so that the system can converge
   * afterwards.
   */
  #deadlineUs: Micros | null = null;
  /** The number of unfinished requests and sleeps, over all clients. */
  #waiting = 0;
  #isSettling = false;

  constructor(world: ClientWorld, scenario: Scenario, calls: ClientCalls, hosts: readonly ProcessId[]) {
    this.#world = world;
    this.#calls = calls;
    this.#hosts = hosts;
    this.scenario = scenario;
    runners.set(calls.ledger.history, this);
  }

  isBusy(): boolean {
    return !this.#isOver() && this.#clients.some(({ state }) => state === "running");
  }

  #isOver(): boolean {
    return this.#deadlineUs !== null && this.#world.now > this.#deadlineUs;
  }

  /** Counts the user's client functions by how they ended. Those that are still running count as `stopped`. */
  counts(): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { state } of this.#clients) addCount(counts, state === "running" ? "stopped" : state);
    return counts;
  }

  start(n: number, host: ProcessId, index: number, run: (client: Client) => unknown): void {
    const { seed, phases, workload } = this.scenario;
    // The times of a scenario count from the end of its setup.
    const { atMs, on } = workload[index]!;
    const originUs = on === undefined ? this.#world.now - atMs * 1000 : (this.#world.originUs ?? 0);
    this.#deadlineUs ??= originUs + (phases.chaosMs + phases.settleMs / 2) * 1000;
    const name = `client${n}`;
    const key = streamKey(seed, name);
    const client: Running = {
      name,
      index,
      key,
      ended: [],
      heard: new Set(),
      streams: [],
      waits: 0,
      requests: 0,
      draws: 0,
      state: "running",
    };
    this.#clients.push(client);
    const handle = createClient(this.#portOf(client, n, host));
    this.#wake(client, async () => {
      try {
        await run(handle);
        if (client.state === "running") client.state = "finished";
      } catch (error) {
        this.#fail(client, error);
      }
      for (const stream of client.streams) stream.control({ stream: "cancel" });
    });
  }

  #portOf(client: Running, n: number, host: ProcessId): ClientPort {
    const world = this.#world;
    const { name, ended } = client;
    const latencyUs = (salt: number) => randomInt(client.key, client.waits, salt, LATENCY_US.min, LATENCY_US.max);
    return {
      name,
      n,
      host,
      ended,
      hosts: this.#hosts,
      shared: this.#shared,
      ledger: this.#calls.ledger,
      processes: world.processes.map(({ id }) => id),
      tell: (text) => world.tell(text),
      watch: (promise) =>
        watchPromise(promise, (phrase, place) => {
          const error = mistake(`${name} ${phrase}${place === null ? "" : ` (at ${place})`}`);
          // The client may catch the error.
          this.#fail(client, error);
          throw error;
        }),
      sleep: (ms) => this.#wait<void>(client, (resume) => resume(Math.round(ms * 1000), undefined)),
      grpcMethodsOf: (id) => world.process(id).config.grpcMethods,
      open: (to, request) => this.#open(client, to, request, latencyUs(3)),
      call: async (to, request, timeoutMs) => {
        const call = await this.#wait<Call>(client, (resume) => {
          const id = requestId(client.index, client.requests++);
          const backUs = latencyUs(1);
          // Hash the request, so that two runs count as different as soon as a client's requests differ, even before
          // the program behaves differently.
          world.hash.add(hashData(request));
          world.schedule(world.now + latencyUs(0), () => {
            const timeOut = () => {
              const error = `no answer in ${timeoutMs} ms`;
              // A gRPC client cancels a call at its deadline.
              if (request.grpc !== undefined) this.#calls.cancel(id, error);
              else this.#calls.end(id, { outcome: "unknown", error });
            };
            world.schedule(world.now + Math.round(timeoutMs * 1000), timeOut);
            this.#calls.send(name, id, to, this.edit(name, request), (result) => resume(backUs, result));
          });
        });
        ended.push(call);
        client.heard.add(call);
        return call;
      },
    };
  }

  /** Opens a stream. Its latency is constant, so its messages stay in order. */
  async #open(client: Running, to: ProcessId, request: HttpRequest, latencyUs: Micros): Promise<StreamPort> {
    const world = this.#world;
    const id = requestId(client.index, client.requests++);
    let onChange: (() => void) | undefined;
    let lastUs = 0;
    const transmit = (data: unknown, arrive: () => void) => {
      world.hash.add(hashData(data));
      lastUs = Math.max(lastUs + 1, world.now + latencyUs);
      world.schedule(lastUs, arrive);
    };
    const stream = await this.#wait<OpenStream>(client, (resume) =>
      transmit(request, () =>
        resume(
          0,
          this.#calls.open(client.name, id, to, this.edit(client.name, request), () => onChange?.()),
        ),
      ),
    );
    const port: StreamPort = {
      ...stream,
      control: (control) => transmit(control, () => this.#calls.control(id, control)),
      pause: () => this.#wait<void>(client, (resume) => resume(latencyUs, undefined)),
      cite() {
        client.heard.delete(stream.call);
        client.heard.add(stream.call);
      },
      waitForChange: (timeoutMs) =>
        this.#wait<void>(client, (resume) => {
          const wake = () => {
            if (onChange !== wake) return;
            onChange = undefined;
            resume(latencyUs, undefined);
          };
          onChange = wake;
          world.schedule(world.now + Math.round(timeoutMs * 1000), wake);
        }),
    };
    client.streams.push(port);
    return port;
  }

  /**
   * Suspends a client for a request or a sleep. `begin` starts the action, and calls `resume` to resolve the returned
   * promise after a delay in virtual time. If the client has to stop, the promise stays pending.
   */
  #wait<Value>(client: Running, begin: (resume: (afterUs: Micros, value: Value) => void) => void): Promise<Value> {
    const world = this.#world;
    return new Promise((resolve) => {
      // Something outside the simulation has woken the client, long after its run reported this mistake.
      if (!this.#isSettling) return;
      this.#waiting++;
      if (++client.waits > WAITS_MAX) {
        client.state = "stopped";
        return;
      }
      begin((afterUs, value) =>
        world.schedule(world.now + afterUs, () => {
          if (this.#isOver()) return;
          this.#waiting--;
          this.#wake(client, () => resolve(value));
        }),
      );
    });
  }

  /** Calls `wake` to resume a client, then runs promise callbacks until all clients are waiting again. */
  #wake(client: Running, wake: () => void): void {
    const world = this.#world;
    const random = () => randomUniform(client.key, client.draws++, 2);
    this.#isSettling = true;
    const rejections = settlePromises(wake, {
      nowMs: world.process(this.#hosts[0]!).clock.read(world.now).wall / 1000,
      random,
    });
    this.#isSettling = false;
    if (rejections === null)
      throw new ConditionError(
        "a client function cannot run in a synchronous call from an async function. Use simulate of seatrial/vitest, or call runScenario in a callback of setImmediate",
      );
    for (const reason of rejections) if (!isGivingUp(reason)) this.#fail(client, reason);
    const stuck = this.#waiting === 0 ? this.#clients.find(({ state }) => state === "running") : undefined;
    if (stuck !== undefined) this.#fail(stuck, mistake(`${stuck.name} ${WAITS_OUTSIDE}`));
    for (const [{ name, heard }, error] of this.#failures.splice(0)) this.onFailure?.(name, error, [...heard]);
  }

  #fail(client: Running, error: unknown): void {
    if (isGivingUp(error)) {
      client.state = "gave up";
      this.#world.tell(() => `${client.name} gives up${error.message === "" ? "" : `: ${error.message}`}`);
      return;
    }
    client.state = "failed";
    this.#failures.push([client, error]);
  }
}

const WAITS_OUTSIDE =
  "waits for something outside the simulation, such as a real timer, a file or fetch. A client may only await the methods of its argument, such as send and sleep";

function isGivingUp(error: unknown): error is Error {
  return error instanceof NoAnswerError || error instanceof GiveUp;
}
