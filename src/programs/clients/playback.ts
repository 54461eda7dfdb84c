/**
 * Shows whether client functions still do what they did in a saved run. They get the saved answers, and no program runs,
 * so only a change of the clients can change their actions. Both the saved and today's actions come from such a playback.
 * It therefore need not repeat the run exactly, and the answers can do without their secrets.
 */
import type { Micros, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { CallResult } from "../../api/clients/calls.ts";
import { type ClientCall, type ClientHistory, historyOf, Ledger } from "../../api/clients/history.ts";
import type { ClientStart } from "../../api/clients/workload.ts";
import { withoutSecrets } from "../../api/inputs/values.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import type { SavedAnswer } from "../../engine/harness/suite/saved-inputs.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { CALENDAR_START_MS } from "../sandbox/calendar.ts";
import { parseJson } from "../sandbox/json.ts";
import type { HttpHeaders, HttpRequest, StreamControl } from "../sandbox/node/http.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";
import type { ClientBehaviour } from "./client.ts";
import { type OpenStream, responseOf } from "./http-calls.ts";
import { type ClientCalls, ClientRunner, type ClientWorld } from "./runner.ts";
import { clientFunctionOf } from "./workload.ts";

type Call = ClientCall<ProgramTypes>;
export type Answers = Readonly<Record<RequestId, SavedAnswer>>;

/** The client function of a simulation, and the hosts that it asks. */
export interface Clients {
  readonly client: ClientBehaviour;
  readonly hosts: readonly ProcessId[];
}

/** The total length of the saved bodies and messages. Later answers keep only their status and headers. */
const CONTENT_LENGTH_MAX = 50_000;
const TRANSPORT_HEADERS = ["date", "connection", "keep-alive", "content-length", "transfer-encoding"];

/** Runs a scenario, and returns the history of its clients. */
export function historyIn(suite: AnySuite, scenario: Scenario): ClientHistory<ProgramTypes> {
  let history: ClientHistory<ProgramTypes> = { calls: [], operations: [] };
  const clients: AnySuite["clients"] = (world, restored) => {
    const made = suite.clients!(world, restored);
    history = historyOf<ProgramTypes>(world);
    return made;
  };
  runScenario({ ...suite, clients }, scenario);
  return history;
}

/** Returns the answers that client functions have got. */
export function answersOf({ calls }: ClientHistory<ProgramTypes>, secrets: readonly string[]): Answers {
  let length = 0;
  const answers: Record<RequestId, SavedAnswer> = {};
  // A single request counts as a client that has the name of its call.
  for (const call of calls.filter(({ id, client }) => id !== client)) {
    const whole = savedAnswerOf(call, secrets);
    const { body, received, ...head } = whole;
    length += JSON.stringify([body, received]).length;
    answers[call.id] = length > CONTENT_LENGTH_MAX ? head : whole;
  }
  return answers;
}

function savedAnswerOf(call: Call, secrets: readonly string[]): SavedAnswer {
  const { startMs, endMs, outcome, error, answer, stream } = call;
  const hide = <Value>(value: Value) => withoutSecrets(value, secrets) as Value;
  const hideInText = (text: string) =>
    hide(text) === text || parseJson(text) === undefined ? hide(text) : JSON.stringify(hide(parseJson(text)));
  const headers = Object.entries(answer?.headers ?? {}).filter(([name]) => !TRANSPORT_HEADERS.includes(name));
  return {
    ...(endMs !== null && { afterMs: Math.ceil(endMs - startMs) }),
    outcome,
    ...(error !== null && { error: hide(error) }),
    ...(answer && { status: answer.status, body: hideInText(answer.body) }),
    ...(answer?.code !== undefined && { code: answer.code }),
    ...(headers.length > 0 && hide({ headers: Object.fromEntries(headers) })),
    ...(stream && { received: stream.received.map((one) => (typeof one === "string" ? hideInText(one) : hide(one))) }),
  };
}

/** Runs the client functions of a scenario against saved answers. Returns their actions, and the errors that ended them. */
export function playBack(
  processes: Playback["processes"],
  scenario: Scenario,
  answers: Answers,
  { client, hosts }: Clients,
): { readonly actions: unknown; readonly errors: readonly unknown[] } {
  const playback = new Playback(processes, answers);
  const runner = new ClientRunner(playback, scenario, playback, hosts);
  const errors: unknown[] = [];
  runner.onFailure = (_name, error) => errors.push(error);
  for (const [index, start] of (scenario.workload as readonly ClientStart[]).entries())
    if (start.kind === "client")
      playback.schedule(start.atMs * 1000, () =>
        runner.start(start.n, start.to, index, clientFunctionOf(client, start)),
      );
  playback.run();
  const operations = playback.ledger.history.operations.map(({ name, input, output }) => [name, input, output]);
  return { actions: [playback.actions, operations, runner.counts()], errors };
}

/** Takes the place of the simulator and of the programs. */
class Playback implements ClientWorld, ClientCalls {
  now: Micros = 0;
  readonly actions: unknown[] = [];
  readonly ledger = new Ledger<ProgramTypes>([], () => this.now);
  readonly hash = { add() {} };
  readonly processes: readonly { readonly id: ProcessId; readonly config: ProgramTypes["config"] }[];
  readonly #answers: Answers;
  /** The waiting events. The last one is due first. */
  readonly #events: { readonly atUs: Micros; run(): void }[] = [];
  readonly #open = new Map<RequestId, { readonly call: Call; onEnd(call: Call): void }>();

  constructor(processes: Playback["processes"], answers: Answers) {
    this.processes = processes;
    this.#answers = answers;
  }

  run(): void {
    for (let event = this.#events.pop(); event !== undefined; event = this.#events.pop()) {
      this.now = event.atUs;
      event.run();
    }
  }

  schedule(atUs: Micros, run: () => void): void {
    this.#events.splice(this.#events.findLastIndex((event) => event.atUs > atUs) + 1, 0, { atUs, run });
  }

  process(id: ProcessId): ReturnType<ClientWorld["process"]> {
    const { config } = this.processes.find((process) => process.id === id)!;
    return { config, clock: { read: (now) => ({ wall: CALENDAR_START_MS * 1000 + now }) } };
  }

  tell(): void {}

  send(client: string, id: RequestId, host: ProcessId, request: HttpRequest, onEnd = (_call: Call) => {}): Call {
    const call = this.ledger.startCall({ id, client, host, request });
    const saved = this.#answers[id];
    // The run ended before this call, so the call had no part in its violation.
    if (saved === undefined) return call;
    this.actions.push([id, this.now, host, request]);
    if (saved.afterMs === undefined) return call;
    this.#open.set(id, { call, onEnd });
    this.schedule(this.now + saved.afterMs * 1000, () => this.end(id, resultOf(saved)));
    return call;
  }

  open(client: string, id: RequestId, host: ProcessId, request: HttpRequest, onChange: () => void): OpenStream {
    const received = this.#answers[id]?.received ?? [];
    const call = Object.assign(this.send(client, id, host, request, onChange), { stream: { sent: [], received } });
    return { call, body: { length: 0, ends: received.map(() => 0) } };
  }

  control(id: RequestId, control: StreamControl): void {
    if (id in this.#answers) this.actions.push([id, this.now, control]);
  }

  cancel(id: RequestId, error: string): void {
    this.end(id, { outcome: "unknown", error });
  }

  end(id: RequestId, result: CallResult<ProgramTypes>): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    this.#open.delete(id);
    this.ledger.end(open.call, result.outcome, result);
    open.onEnd(open.call);
  }
}

function resultOf(saved: SavedAnswer): CallResult<ProgramTypes> {
  const { outcome, error = "", status, code, headers = {}, body = "" } = saved;
  if (status === undefined) return { outcome, error };
  const answer = responseOf({ status, ...(code !== undefined && { code }), headers: headers as HttpHeaders, body });
  return { outcome, answer };
}
