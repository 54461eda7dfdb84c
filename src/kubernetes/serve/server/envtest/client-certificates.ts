import { randomBytes } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { AUTHENTICATED_GROUP, type UserInfo } from "../../../../../models/machinery/users.ts";

/**
 * Authenticates clients by their certificates: the common name is the user, and the organisations are its groups
 * (apiserver pkg/authentication/request/x509). The simulated API server understands only tokens, so each connection
 * gets a random token, which never leaves this process.
 */
export class CertificateUsers {
  readonly #users = new Map<string, UserInfo>();
  readonly #tokens = new WeakMap<Socket, string | null>();

  userOf(token: string): UserInfo | null {
    return this.#users.get(token) ?? null;
  }

  /**
   * Sets a request's `Authorization` header from its client certificate. A valid certificate takes precedence over a
   * token. A request with an invalid certificate is rejected unless it has a token.
   */
  authenticate({ socket, headers }: IncomingMessage): void {
    const token = this.#tokens.getOrInsertComputed(socket, () => this.#newToken(socket));
    if (token && (this.#users.has(token) || headers.authorization === undefined))
      headers.authorization = `Bearer ${token}`;
  }

  /**
   * Creates the token that represents a connection's client certificate. Returns null if the client sent no
   * certificate. The token for an invalid certificate maps to no user.
   */
  #newToken(socket: Socket): string | null {
    if (!(socket instanceof TLSSocket)) return null;
    const { raw, subject } = socket.getPeerCertificate() ?? {};
    if (raw === undefined) return null;
    const token = randomBytes(16).toString("hex");
    const username = [subject?.CN ?? []].flat().at(-1);
    if (socket.authorized && username) {
      const groups = new Set([subject.O ?? [], AUTHENTICATED_GROUP].flat());
      this.#users.set(token, { username, groups: [...groups] });
      socket.once("close", () => this.#users.delete(token));
    }
    return token;
  }
}
