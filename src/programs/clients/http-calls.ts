import type { RequestId } from "../../../models/kernel/index.ts";
import { type CallResult, CallTracker, HOST_DOWN } from "../../api/clients/calls.ts";
import type { ClientCall } from "../../api/clients/history.ts";
import { type ClientTally, hasOnlyFailures, lacksSuccess } from "../../engine/harness/client-tally.ts";
import { printable, truncate } from "../../engine/narration/text.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { OutputLog } from "../program-output.ts";
import type { HttpAnswer, HttpRequest, HttpResponse } from "../sandbox/node/http.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";

type Process = ProcessView<ProgramTypes>;
type State = ProgramTypes["state"];

/** The sandbox's error for a request to a program without a server. */
const NOT_LISTENING = "the program listens on no port";
const SAMPLE_ANSWERS = 3;
const BODY_LENGTH_MAX = 200;

/** Tracks the HTTP calls of a program's clients. It also keeps the details that a report shows if no call succeeds. */
export class HttpCallTracker extends CallTracker<ProgramTypes> {
  readonly #output = new OutputLog();
  readonly #probes: Record<string, number> = {};
  #lastProbe: string | null = null;

  onBoot(process: Process): void {
    this.#output.add(process.id, process.state.printed);
  }

  onStep(process: Process, _before: State, { printed }: State): void {
    if (printed.length > 0) this.#output.add(process.id, printed);
  }

  override onReply(process: Process, id: RequestId, response: HttpAnswer): void {
    if (!id.startsWith("look")) {
      super.onReply(process, id, response);
      return;
    }
    const result = "error" in response ? { error: response.error } : { answer: response };
    count(this.#probes, labelOf(result));
    this.#lastProbe = `${process.id}, the probe: ${describeResult(result)}`;
  }

  protected override isDown(process: Process): boolean {
    return super.isDown(process) || process.state.exitCode !== null;
  }

  protected override resultOf(response: HttpAnswer): CallResult<ProgramTypes> {
    if ("error" in response)
      return { outcome: response.error === NOT_LISTENING ? "failed" : "unknown", error: response.error };
    const { status, body, headers = {} } = response;
    const answer: HttpResponse = { status, ok: status < 400, headers, body, json: parseJson(body) };
    return { outcome: answer.ok ? "ok" : status < 500 ? "failed" : "unknown", answer };
  }

  /**
   * Counts the results of the run's calls, probes and clients. Returns undefined if there is nothing to count.
   *
   * @param planned whether the simulation has requests or clients
   * @param clients how the client functions ended, if the simulation has a client function
   * @param faultsMs the time of each fault, on the same clock as the history
   */
  tally(planned: boolean, clients: ClientTally["clients"], faultsMs: readonly number[]): ClientTally | undefined {
    const answers: Record<string, number> = {};
    const beforeFaults: Record<string, number> = {};
    const routes: Record<string, Record<string, number>> = {};
    const [faults, firstFaultMs] = [faultsMs.length, Math.min(...faultsMs)];
    for (const call of this.ledger.history.calls) {
      count(answers, labelOf(call));
      if (call.answer === undefined) continue;
      if (call.endMs! < firstFaultMs) count(beforeFaults, labelOf(call));
      const route = routeOf(call.request);
      routes[route] ??= {};
      count(routes[route], labelOf(call));
    }
    const hasAnswers = planned || Object.keys(answers).length > 0;
    const tally = {
      ...(hasAnswers && { answers }),
      ...(Object.keys(beforeFaults).length > 0 && { beforeFaults }),
      ...(Object.keys(routes).length > 0 && { routes }),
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

interface Result {
  readonly answer?: { readonly status: number; readonly body: string } | undefined;
  readonly error?: string | null;
}

function labelOf({ answer, error }: Result): string {
  if (answer !== undefined) return String(answer.status);
  if (error === NOT_LISTENING) return "not listening";
  return error === HOST_DOWN ? "process down" : "no answer";
}

/**
 * Returns the route of a request, with ids replaced and the query removed: `GET /v1/orders/*` for
 * `/v1/orders/17?full=1`.
 */
function routeOf({ method = "GET", path = "/" }: HttpRequest): string {
  const general = path.replace(/\?.*/s, "").replace(/(?<=\/)(?!v\d+(\/|$))[^/\d]*\d[^/]*/g, "*");
  return printable(truncate(`${method.toUpperCase()} ${general}`, BODY_LENGTH_MAX));
}

function count(counts: Record<string, number>, label: string): void {
  counts[label] = (counts[label] ?? 0) + 1;
}

function describeResult({ answer, error }: Result): string {
  if (answer === undefined) return error ?? "no answer";
  return `${answer.status} ${truncate(answer.body.replace(/\s+/g, " "), BODY_LENGTH_MAX)}`.trim();
}

/** A call in one line: `n1, POST /pay: 503 no database`. */
export function describeCall(call: ClientCall<ProgramTypes>): string {
  const { method = "GET", path = "/" }: HttpRequest = call.request;
  return `${call.host}, ${method} ${truncate(path, BODY_LENGTH_MAX)}: ${describeResult(call)}`;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
