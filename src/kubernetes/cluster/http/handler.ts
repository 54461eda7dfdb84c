import type { Micros } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ApiWatchRequest, Status, WatchEvent } from "../../../../models/machinery/api.ts";
import { internalError } from "../../../../models/machinery/status.ts";
import { isWatchErrorEvent, toHttpResponse, watchErrorLine, watchHeaders, watchLines } from "./answers.ts";
import type { AuthContext } from "./auth/context.ts";
import type { ServedResource } from "./discovery/resources.ts";
import { type HttpRequest, type HttpResponse, headerOf, toStatusResponse } from "./http.ts";
import { bodyEncoding } from "./protobuf-writer.ts";
import { parseApiRequest } from "./requests.ts";
import { shiftTimestamps } from "./timestamps.ts";

/** Carries out the requests of the API: one API server, or a client that knows several. */
export interface ApiBackend {
  /**
   * Executes a request.
   *
   * @param answer called with the response, or with null if the connection to the API server broke and the outcome is
   *   unknown
   */
  call(http: HttpRequest, request: ApiRequest, answer: (response: ApiResponse | null) => void): void;
  /** Opens a watch, and returns a function that ends it. */
  watch(http: HttpRequest, request: ApiWatchRequest, watcher: Watcher): () => void;
  /** The calendar time at the API server, in microseconds since 2026 began. */
  wallUs(): Micros;
  /** The wall-clock time of the clients. Defaults to the API server's time. */
  clientsWallUs?(): Micros;
  /** Returns the custom resources that are defined; see `customResources`. Defaults to none. */
  custom?(): readonly ServedResource[];
}

/** The callbacks that receive a watch's events and state changes. */
export interface Watcher {
  /** The watch is open. */
  opened(): void;
  events(events: readonly WatchEvent[]): void;
  /**
   * Called when the API server has ended or rejected the watch. `status` is null if the watch has reached its timeout.
   */
  ended(status: Status | null): void;
  /** The connection to the API server broke. */
  broken(): void;
}

/** The used part of an `IncomingMessage` of node:http. */
interface Incoming {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: HttpRequest["headers"];
  setEncoding(encoding: "latin1"): unknown;
  on(event: "data", listener: (text: string) => void): unknown;
  on(event: "end", listener: () => void): unknown;
}

/** The used part of a `ServerResponse` of node:http. */
interface Outgoing {
  writeHead(status: number, headers: HttpResponse["headers"]): unknown;
  flushHeaders(): void;
  write(text: string, encoding: "latin1" | "utf8"): unknown;
  end(text: string | undefined, encoding: "latin1" | "utf8"): unknown;
  destroy(): unknown;
  on(event: "close", listener: () => void): unknown;
}

/**
 * Returns a request listener for `createServer` of node:http that serves the Kubernetes API.
 *
 *     createServer(createApiListener(backend)).listen(8001);
 *
 * @param auth returns the data needed to authenticate and authorise a request. By default, all clients are
 *   administrators
 */
export function createApiListener(
  backend: ApiBackend,
  auth?: () => AuthContext,
): (request: Incoming, response: Outgoing) => void {
  return (request, response) => {
    let body = "";
    request.setEncoding("latin1");
    request.on("data", (text) => {
      body += text;
    });
    request.on("end", () => {
      const { method = "GET", url = "/", headers } = request;
      answer(backend, { method, url, headers, body }, response, auth);
    });
  };
}

/**
 * Matches the kubectl commands that compute the ages of objects themselves. For other commands, the server computes
 * them.
 */
const SHOWS_AGES = /^kubectl (describe|events)$/;

/**
 * Shifts all timestamps in a response from simulated time to the client's clock, if the request comes from a kubectl
 * command that computes ages itself.
 */
function onClientsClock(http: HttpRequest, response: HttpResponse, backend: ApiBackend): HttpResponse {
  if (backend.clientsWallUs === undefined || !SHOWS_AGES.test(headerOf(http, "kubectl-command"))) return response;
  return { ...response, body: shiftTimestamps(response.body, backend.clientsWallUs() - backend.wallUs()) };
}

function answer(backend: ApiBackend, http: HttpRequest, response: Outgoing, auth?: () => AuthContext): void {
  const send = ({ status, headers, body }: HttpResponse) => {
    const encoding = bodyEncoding(headers);
    writeHead(response, status, { "content-length": String(Buffer.byteLength(body, encoding)), ...headers });
    response.end(http.method === "HEAD" ? undefined : body, encoding);
  };
  const fail = (error: unknown) => toStatusResponse(internalErrorOf(error));
  const asked = attempt(
    () => parseApiRequest(http, backend.custom?.(), auth?.()),
    (error) => ({ kind: "answered", response: fail(error) }) as const,
  );
  switch (asked.kind) {
    case "answered":
      send(asked.response);
      return;
    case "call":
      backend.call(http, asked.request, (given) => {
        if (given === null) response.destroy();
        else send(attempt(() => onClientsClock(http, toHttpResponse(asked, given, backend.wallUs()), backend), fail));
      });
      return;
    case "watch": {
      const headers = watchHeaders(asked);
      const encoding = bodyEncoding(headers);
      let isOpen = false;
      let isFirst = true;
      const open = () => {
        if (isOpen) return;
        isOpen = true;
        writeHead(response, 200, headers);
        response.flushHeaders();
      };
      const stop = backend.watch(http, asked.request, {
        opened: open,
        events(events) {
          open();
          if (events.length === 0) return;
          const lines = () => watchLines(asked, events, isFirst, backend.wallUs());
          response.write(
            attempt(lines, (error) => watchErrorLine(internalErrorOf(error), asked)),
            encoding,
          );
          isFirst = false;
        },
        ended(status) {
          if (!isOpen && status !== null && !isWatchErrorEvent(status)) return send(toStatusResponse(status));
          open();
          response.end(status === null ? undefined : watchErrorLine(status, asked), encoding);
        },
        broken: () => void response.destroy(),
      });
      response.on("close", stop);
    }
  }
}

function writeHead(response: Outgoing, status: number, headers: HttpResponse["headers"]): void {
  response.writeHead(status, headers);
  // Node sends the head in the encoding of the first text after it, and a warning is in bytes already.
  if (headers["warning"] !== undefined) response.write("", "latin1");
}

/**
 * Calls `make`, and returns the result of `failed` if it throws. A seatrial bug in one request or response must not
 * bring down the server for all other clients.
 */
function attempt<T>(make: () => T, failed: (error: unknown) => T): T {
  try {
    return make();
  } catch (error) {
    return failed(error);
  }
}

function internalErrorOf(error: unknown): Status {
  return internalError(`this request has shown a bug of seatrial: ${(error as Error)?.stack ?? error}`);
}
