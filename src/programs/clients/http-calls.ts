import type { ProcessId, RequestId } from "../../../models/kernel/index.ts";
import { type CallResult, CallTracker, HOST_DOWN } from "../../api/clients/calls.ts";
import type { ClientCall } from "../../api/clients/history.ts";
import { type ClientTally, hasOnlyFailures, lacksSuccess, NO_ANSWER } from "../../engine/harness/suite/client-tally.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { printable, truncate } from "../../engine/narration/text.ts";
import { addCount } from "../../engine/simulator/collections.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { OutputLog } from "../program-output.ts";
import { parseJson } from "../sandbox/json.ts";
import type { HttpAnswer, HttpRequest, HttpResponse, StreamControl } from "../sandbox/node/http.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";

type Process = ProcessView<ProgramTypes>;
type State = ProgramTypes["state"];

/** The sandbox's error for a request to a program without a server. */
const NOT_LISTENING = "the program listens on no port";
/** The words with which a follower usually refuses a request. */
export const USUAL_REFUSAL = /\b(not|no) (the |a )?leader\b/i;
/** A request hangs if it has no answer after this time, which is also the default timeout of a client. */
const HANG_MS = 10_000;
const SAMPLE_ANSWERS = 3;
const BODY_LENGTH_MAX = 200;

/** A stream's entry in the history, and the progress of its response. */
export interface OpenStream {
  readonly call: ClientCall<ProgramTypes>;
  /** The number of characters that have arrived, and the position at which each message ends. */
  readonly body: { length: number; readonly ends: number[] };
}

interface TrackedStream extends OpenStream {
  readonly sent: unknown[];
  readonly received: unknown[];
  /** The beginning of a line whose end has not arrived. */
  rest: string;
  onChange(): void;
}

/** Tracks the HTTP calls of a program's clients. It also keeps the details that a report shows if no call succeeds. */
export class HttpCallTracker extends CallTracker<ProgramTypes> {
  readonly #output = new OutputLog();
  readonly #probes: Record<string, number> = {};
  readonly #streams = new Map<RequestId, TrackedStream>();
  /** When each call got its reply, even one after its client's timeout, or was cancelled. */
  readonly #closedMs = new Map<RequestId, number>();
  #firstCrashMs = Number.POSITIVE_INFINITY;
  #lastProbe: string | null = null;

  /**
   * Sends a request whose response is recorded message by message.
   *
   * @param onChange is called for each piece of the response and at its end, possibly in the middle of a step
   */
  open(client: string, id: RequestId, host: ProcessId, request: HttpRequest, onChange: () => void): OpenStream {
    const messages = { sent: [], received: [] };
    const body = { length: 0, ends: [] };
    const call = Object.assign(this.ledger.startCall({ id, client, host, request }), { stream: messages });
    this.#streams.set(id, { call, body, ...messages, rest: "", onChange });
    this.deliver(call, { ...request, stream: "open" }, onChange);
    return { call, body };
  }

  /** Passes an input to a stream, unless the stream has ended. */
  control(id: RequestId, control: StreamControl): void {
    if (control.stream === "cancel") return void this.cancel(id, "the client has cancelled the stream");
    const { call, sent } = this.#streams.get(id)!;
    if (call.endMs !== null) return;
    if (control.stream === "send") sent.push(control.message);
    this.world.request(call.host, id, control);
  }

  /** Ends a call, unless it has ended already, and closes its connection. */
  cancel(id: RequestId, error: string): void {
    const call = this.openCall(id);
    if (call === undefined) return;
    this.#close(id);
    this.end(id, { outcome: "unknown", error });
    this.world.request(call.host, id, { stream: "cancel" });
  }

  #close(id: RequestId): void {
    this.#closedMs.getOrInsert(id, this.world.now / 1000);
  }

  override onCrash(process: Process): void {
    if (this.ledger.history.calls.length > 0) this.#firstCrashMs = Math.min(this.#firstCrashMs, this.world.now / 1000);
    super.onCrash(process);
  }

  /** Returns the calls that hang before `untilMs`, unless they are still answered. Their hosts had begun to serve. */
  #hanging(untilMs: number): readonly ClientCall<ProgramTypes>[] {
    const { calls } = this.ledger.history;
    return calls.filter(
      (call) =>
        call.stream === undefined &&
        labelOf(call) === NO_ANSWER &&
        call.startMs + HANG_MS <= Math.min(untilMs, this.#firstCrashMs, this.#closedMs.get(call.id) ?? untilMs) &&
        calls.some((other) => hasSucceededBefore(other, call)),
    );
  }

  /** Whether the run must go on to find out if a call hangs. */
  mayHang(calmUntilMs: number): boolean {
    return this.#hanging(calmUntilMs).some(({ startMs }) => this.world.now / 1000 < startMs + HANG_MS);
  }

  #onAnswer(call: ClientCall<ProgramTypes>, response: HttpAnswer): void {
    const stream = this.#streams.get(call.id);
    if ("isPartial" in response) {
      addText(stream!, response.body);
      // A stream may never end, so conditions on the history must see its messages now.
      for (const listener of this.ledger.listeners) listener(call);
      stream!.onChange();
      return;
    }
    const result = this.resultOf(response);
    if (result.outcome === "ok" && stream?.rest) addText(stream, "\n");
    // The server may have carried out a part of the call before it refused the rest.
    const isPartlyDone =
      result.outcome === "failed" && "answer" in result && ("followsMessages" in response || hasSeveralMessages(call));
    this.end(call.id, isPartlyDone ? { ...result, outcome: "unknown" } : result);
  }

  onBoot(process: Process): void {
    this.#output.add(process.id, process.state.printed);
  }

  onStep(process: Process, _before: State, { printed }: State): void {
    if (printed.length > 0) this.#output.add(process.id, printed);
  }

  override onReply(process: Process, id: RequestId, response: HttpAnswer): void {
    if (!id.startsWith("look")) {
      this.#close(id);
      const call = this.openCall(id);
      if (call !== undefined) this.#onAnswer(call, response);
      return;
    }
    const result = "error" in response ? { error: response.error } : { answer: response };
    addCount(this.#probes, labelOf(result));
    this.#lastProbe = `${process.id}, the probe: ${describeResult(result)}`;
  }

  protected override isDown(process: Process): boolean {
    return super.isDown(process) || process.state.exitCode !== null;
  }

  protected override resultOf(response: HttpAnswer): CallResult<ProgramTypes> {
    if ("error" in response)
      return { outcome: response.error === NOT_LISTENING ? "failed" : "unknown", error: response.error };
    const answer = responseOf(response);
    return { outcome: answer.ok ? "ok" : answer.status < 500 ? "failed" : "unknown", answer };
  }

  /**
   * Counts the results of the run's calls, probes and clients. Returns undefined if there is nothing to count.
   *
   * @param planned whether the simulation has requests or clients
   * @param clients how the client functions ended, if the simulation has a client function
   * @param faultsMs the time of each fault, on the same clock as the history
   * @param calmUntilMs the time until which nothing excuses a request that hangs
   */
  tally(
    planned: boolean,
    clients: ClientTally["clients"],
    faultsMs: readonly number[],
    calmUntilMs: number,
  ): ClientTally | undefined {
    const answers: Record<string, number> = {};
    const beforeFaults: Record<string, number> = {};
    const routes: Record<string, Record<string, number>> = {};
    const faults = faultsMs.length;
    const firstFaultMs = Math.min(...faultsMs);
    const { calls } = this.ledger.history;
    const hanging = new Set(this.#hanging(Math.min(calmUntilMs, this.world.now / 1000)));
    const unanswered: Record<string, number> = {};
    for (const call of calls) {
      addCount(answers, labelOf(call));
      const hasResponse = call.answer !== undefined || Boolean(call.stream?.received.length);
      if (!hasResponse && !hanging.has(call)) continue;
      const isRefusal = call.outcome !== "ok" && USUAL_REFUSAL.test(call.answer?.body ?? "");
      if (hasResponse && call.endMs !== null && call.endMs < firstFaultMs && !isRefusal)
        addCount(beforeFaults, labelOf(call));
      const route = routeOf(call.request);
      routes[route] ??= {};
      addCount(routes[route], labelOf(call));
      // Until its first success, a route may wait for something that the others do not need, such as an election.
      if (!hasResponse && calls.some((other) => hasSucceededBefore(other, call) && routeOf(other.request) === route))
        addCount(unanswered, route);
    }
    const hasAnswers = planned || Object.keys(answers).length > 0;
    const tally = {
      ...(hasAnswers && { answers }),
      ...(Object.keys(beforeFaults).length > 0 && { beforeFaults }),
      ...(Object.keys(routes).length > 0 && { routes }),
      ...(Object.keys(unanswered).length > 0 && { unanswered }),
      ...(this.#lastProbe !== null && { probes: this.#probes }),
      ...(clients !== undefined && { clients }),
    };
    if (Object.keys(tally).length === 0) return undefined;
    if (!lacksSuccess(tally)) return tally;
    const probe = hasOnlyFailures(tally.probes) ? [this.#lastProbe!] : [];
    const hasResponse = Object.keys({ ...answers, ...this.#probes }).some((label) => Number(label) >= 400);
    const detail = 2 * Number(hasResponse) + Number(!this.#output.isEmpty);
    return { ...tally, sample: { faults, detail, lines: [...this.#failedCalls(), ...probe, ...this.#output.lines()] } };
  }

  /** Describes a few unsuccessful calls: the last one for each distinct status or error. */
  #failedCalls(): readonly string[] {
    const failed = this.ledger.history.calls.filter(({ outcome }) => outcome !== "ok");
    const distinct = new Map(failed.map((call) => [labelOf(call), call]));
    return [...distinct.values()].slice(-SAMPLE_ANSWERS).map(describeCall);
  }
}

function addText(stream: TrackedStream, text: string): void {
  const { call, body, received } = stream;
  const lines = (stream.rest + text).split("\n");
  body.length += text.length;
  stream.rest = lines.pop()!;
  for (const line of lines) {
    body.ends.push((body.ends.at(-1) ?? 0) + line.length + 1);
    received.push(call.request.grpc === undefined ? line.replace(/\r$/, "") : JSON.parse(line));
  }
}

function hasSucceededBefore(earlier: ClientCall<ProgramTypes>, call: ClientCall<ProgramTypes>): boolean {
  return earlier.host === call.host && earlier.outcome === "ok" && earlier.returnedAt < call.invokedAt;
}

function hasSeveralMessages({ request: { grpc, body = [] }, stream }: ClientCall<ProgramTypes>): boolean {
  const { sent = [], received = [] } = stream ?? {};
  return grpc !== undefined && (received.length > 0 || [body, sent].flat().length > 1);
}

interface Result extends Pick<ClientCall<ProgramTypes>, "stream"> {
  readonly answer?: Pick<HttpResponse, "status" | "code" | "body"> | undefined;
  readonly error?: string | null;
}

function labelOf({ answer, error, stream }: Result): string {
  // A watch has worked if it has delivered a message, however it ends.
  if (stream?.received.length) return "200";
  if (answer !== undefined) return String(answer.status);
  if (error === NOT_LISTENING) return "not listening";
  return error === HOST_DOWN ? "process down" : NO_ANSWER;
}

/**
 * Returns the route of a request, with ids replaced and the query removed: `GET /v1/orders/*` for
 * `/v1/orders/17?full=1`.
 */
function routeOf({ method = "GET", path = "/", grpc }: HttpRequest): string {
  if (grpc !== undefined) return printable(`gRPC ${grpc}`);
  const general = path.replace(/\?.*/s, "").replace(/(?<=\/)(?!v\d+(\/|$))[^/\d]*\d[^/]*/g, "*");
  return printable(truncate(`${method.toUpperCase()} ${general}`, BODY_LENGTH_MAX));
}

function describeResult({ answer, error, stream }: Result): string {
  if (stream?.received.length) {
    const ending =
      answer === undefined && error === null ? "" : `, then ${describeResult({ answer, error: error ?? null })}`;
    return pluralize(stream.received.length, "message") + ending;
  }
  if (answer === undefined) return error ?? "no answer";
  return `${answer.code ?? answer.status} ${truncate(answer.body.replace(/\s+/g, " "), BODY_LENGTH_MAX)}`.trim();
}

/** A call in one line: `n1, POST /pay: 503 no database`. */
export function describeCall(call: ClientCall<ProgramTypes>): string {
  return `${describeTarget(call)}: ${describeResult(call)}`;
}

export function describeTarget({
  host,
  request: { method = "GET", path = "/", grpc },
}: ClientCall<ProgramTypes>): string {
  return `${host}, ${grpc ?? `${method} ${truncate(path, BODY_LENGTH_MAX)}`}`;
}

/** Returns a response in the form in which clients get it. */
export function responseOf(
  sent: Pick<HttpResponse, "status" | "code" | "body"> & Partial<Pick<HttpResponse, "headers">>,
): HttpResponse {
  const { status, code, body, headers = {} } = sent;
  return { status, ...(code !== undefined && { code }), ok: status < 400, headers, body, json: parseJson(body) };
}
