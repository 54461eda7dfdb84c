import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { type AddressInfo, createServer as createNetServer, type Server as NetServer, type Socket } from "node:net";
import { failure, unauthorized } from "../../../../models/machinery/status.ts";
import { UsageError } from "../../../runner/files/usage-error.ts";
import type { AuthContext } from "../../cluster/http/auth/context.ts";
import { bearerTokenOf } from "../../cluster/http/auth/filters.ts";
import { isWebToken } from "../../cluster/http/auth/tokens.ts";
import { BODY_BYTES_MAX } from "../../cluster/http/bodies.ts";
import { type ApiBackend, createApiListener, toStatusResponse } from "../../cluster/http/index.ts";
import { CONNECTION_HEADER } from "../cluster.ts";
import type { TlsIdentity } from "./certificates.ts";

/** The server cannot listen on the port that the user has asked for. */
export class ListenError extends UsageError {
  /** The cause, without the name of a flag. */
  readonly reason: string;

  constructor(port: number, reason: string) {
    super(`--port ${port}: ${reason}; without --port, a free one is taken`);
    this.reason = reason;
  }
}

/**
 * The server's keep-alive timeout. It is longer than clients keep an idle connection, so that the clients are the ones
 * that close it.
 */
const KEEP_ALIVE_MS = 120_000;

/**
 * Creates the request listener that serves the API to clients that have the token. The token goes in the
 * `Authorization` header or, for browsers, at the start of the path.
 *
 * @param page the listener for requests to `/page`
 * @param auth checks the tokens of service accounts and the roles of users. If omitted, there are no such clients
 * @param isOpen whether `auth` also decides on requests that have another token, or none
 */
export function apiListener(
  executor: ApiBackend,
  token: string,
  page: Listener,
  auth?: () => AuthContext,
  isOpen = false,
): Listener {
  const api = createApiListener(executor, auth);
  const ids = new WeakMap<Socket, string>();
  let connections = 0;
  return (request, response) => {
    const { url = "/", headers, socket } = request;
    const prefix = `/${token}`;
    const isInPath = url === prefix || url.startsWith(`${prefix}/`) || url.startsWith(`${prefix}?`);
    if (isInPath) {
      request.url = url.slice(prefix.length) || "/";
      headers.authorization = `Bearer ${token}`;
    }
    const bearer = bearerTokenOf(request);
    if (bearer !== token && (auth === undefined || !(isOpen || isWebToken(bearer))))
      return refuse(response, unauthorized());
    if (bearer === token && /^\/page(\?|$)/.test(request.url ?? "")) return page(request, response);
    // Node joins repeated headers with commas, which the name of a group may have, too.
    for (const name in headers) if (name.startsWith("impersonate-")) headers[name] = request.headersDistinct[name];
    if (Number(headers["content-length"] ?? 0) > BODY_BYTES_MAX) return refuse(response, TOO_LARGE);
    let bytes = 0;
    request.on("data", (part: Buffer | string) => {
      bytes += part.length;
      if (bytes > BODY_BYTES_MAX) request.destroy();
    });
    headers[CONNECTION_HEADER] = ids.getOrInsertComputed(socket, () => `c${++connections}`);
    api(request, response);
  };
}

const TOO_LARGE = failure("", 413, `the body of the request is too large: the limit is ${BODY_BYTES_MAX} bytes`);

function refuse(response: ServerResponse, status: ReturnType<typeof unauthorized>): void {
  const { status: code, headers, body } = toStatusResponse(status);
  // The rest of the request is not read.
  response.writeHead(code, { ...headers, connection: "close" });
  response.end(body);
}

/** The first byte of a connection with TLS: the record type of a handshake. */
const TLS_HANDSHAKE = 22;

/**
 * A server that listens only on the loopback address, and accepts both TLS and plain connections on one port. API
 * clients use TLS, because Go's client sends no credentials without it. Browsers open the page without TLS, because
 * they would warn about the unknown certificate.
 */
export class LocalServer {
  readonly #sockets = new Set<Socket>();
  readonly #gate: NetServer;

  constructor(identity: Partial<TlsIdentity>, listener: Listener) {
    const options = { keepAliveTimeout: KEEP_ALIVE_MS, noDelay: true };
    const plain = createServer(options, listener);
    // The listener decides on a client without a valid certificate.
    const clients = identity.clientCa ? { ca: identity.clientCa, requestCert: true, rejectUnauthorized: false } : {};
    const secure = createSecureServer({ ...options, ...clients, key: identity.key, cert: identity.cert }, listener);
    // Node pauses its parser until a long answer has left, but TLS still hands it the records that have arrived, and the
    // connection ends with "Parse Error: Paused". With a listener, they go through the socket, which keeps them.
    secure.on("secureConnection", (socket) => socket.on("data", () => {}));
    this.#gate = createNetServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
      // A client that goes away before it says anything is no error.
      socket.on("error", () => socket.destroy());
      const look = () => {
        const first = socket.read() as Buffer | null;
        if (first === null) return;
        socket.off("readable", look);
        socket.unshift(first);
        (first[0] === TLS_HANDSHAKE ? secure : plain).emit("connection", socket);
      };
      socket.on("readable", look);
    });
  }

  /**
   * Starts listening.
   *
   * @param port the port, or 0 for any free port
   * @returns the port on which the server listens
   * @throws ListenError if the port is taken
   */
  async listen(port: number): Promise<number> {
    await once(this.#gate.listen(port, "127.0.0.1"), "listening").catch(({ code, message }: NodeJS.ErrnoException) => {
      throw new ListenError(port, code === "EADDRINUSE" ? "another program uses this port" : message);
    });
    // The server must survive a connection that it fails to accept.
    this.#gate.on("error", () => {});
    return (this.#gate.address() as AddressInfo).port;
  }

  close(): void {
    this.#gate.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

export type Listener = (request: IncomingMessage, response: ServerResponse) => void;
