import { maxHeaderSize } from "node:http";
import type { HttpAnswer, HttpHeaders, HttpRequest } from "../../node/http.ts";
import { HOST_SERVICES } from "../../node/platform.ts";
import { takeBytes } from "./descriptors.ts";
import { fail } from "./errors.ts";
import { type Listener, LOOPBACK, Socket } from "./sockets.ts";

/** Node's parser of http. The constants `kOn…` of its class are the indexes of its callbacks. */
interface Parser {
  initialize(type: number, resource: object, headerBytesMax: number, leniency: number): void;
  execute(bytes: Buffer): number | Error;
  finish(): void;
  close(): void;
  [callback: number]: (...args: never[]) => unknown;
}
type ParserClass = (new () => Parser) & Readonly<Record<`kOn${string}` | "RESPONSE", number>>;

/** The error message for a connection that closes without a response. Node's HTTP client uses the same message. */
const HANG_UP = "socket hang up";

/**
 * The server's end of a connection on which a simulated client sends one HTTP request. The connection does not go
 * through the simulated network.
 */
export class RequestSocket extends Socket {
  readonly #unread: (Buffer | null)[];
  readonly #parser: Parser;
  #respond: ((answer: HttpAnswer) => void) | null;
  #answer: HttpAnswer | null = null;

  /**
   * Opens a connection to the listener and queues the request for the server to read. Throws if the request cannot be
   * sent.
   */
  constructor({ local }: Listener, port: number, request: HttpRequest, respond: (answer: HttpAnswer) => void) {
    super();
    this.local = { address: LOOPBACK, port: local.port };
    this.remote = { address: LOOPBACK, port };
    this.#unread = [encodeRequest(request, local.port)];
    this.#respond = respond;
    this.#parser = responseParser(request.method?.toUpperCase() === "HEAD", (answer) => {
      this.#answer = answer;
    });
  }

  read(length: number): Buffer | null {
    return takeBytes(this.#unread, length);
  }

  write(bytes: Buffer): void {
    if (this.#respond === null) fail("EPIPE");
    const result = this.#parser.execute(bytes);
    if (result instanceof Error) this.#answer ??= { error: result.message };
    if (this.#answer !== null) this.close();
  }

  isReady(direction: "read" | "write"): boolean {
    return direction === "write" || this.#unread.length > 0;
  }

  endWriting(): void {
    this.close();
  }

  close(): void {
    if (this.#respond === null) return;
    // A response without a length ends with its connection.
    if (this.#answer === null) this.#parser.finish();
    this.#parser.close();
    this.#respond(this.#answer ?? { error: HANG_UP });
    this.#respond = null;
    this.#unread.push(null);
  }
}

function encodeRequest({ method = "GET", path = "/", headers = {}, body }: HttpRequest, port: number): Buffer {
  if (/[^\x21-\xff]/.test(path)) throw new Error("Request path contains unescaped characters");
  const isJson = body !== undefined && typeof body !== "string";
  const content = Buffer.from(isJson ? JSON.stringify(body) : (body ?? ""));
  const fields = {
    host: `${LOOPBACK}:${port}`,
    connection: "close",
    ...(isJson && { "content-type": "application/json" }),
    "content-length": content.length,
    ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
  };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${method.toUpperCase()} ${path || "/"} HTTP/1.1\r\n${lines.join("")}\r\n`;
  return Buffer.concat([Buffer.from(head, "latin1"), content]);
}

function responseParser(hasNoBody: boolean, done: (answer: HttpAnswer) => void): Parser {
  const HTTPParser = HOST_SERVICES.httpParser.HTTPParser as ParserClass;
  const parser = new HTTPParser();
  let [status, fields]: [number, string[]] = [0, []];
  const body: Buffer[] = [];
  parser.initialize(HTTPParser.RESPONSE, {}, maxHeaderSize, 0);
  parser[HTTPParser.kOnHeaders!] = (some: string[]) => fields.push(...some);
  parser[HTTPParser.kOnHeadersComplete!] = (...args: unknown[]) => {
    const [, , rest = [], , , code] = args as [number, number, string[] | undefined, unknown, unknown, number];
    fields.push(...rest);
    status = code;
    return hasNoBody ? 1 : 0;
  };
  parser[HTTPParser.kOnBody!] = (bytes: Buffer) => body.push(Buffer.from(bytes));
  parser[HTTPParser.kOnMessageComplete!] = () => {
    if (status >= 200) done({ status, body: Buffer.concat(body).toString(), headers: headersOf(fields) });
    fields = [];
  };
  return parser;
}

/**
 * Converts raw HTTP header fields to an object with lower-case names.
 *
 * @param fields alternating header names and values
 */
function headersOf(fields: readonly string[]): HttpHeaders {
  const all = new Map<string, string[]>();
  for (let i = 0; i < fields.length; i += 2) {
    const name = fields[i]!.toLowerCase();
    all.set(name, [...(all.get(name) ?? []), fields[i + 1]!]);
  }
  const joined = [...all].map(([name, values]) => [name, name === "set-cookie" ? values : values.join(", ")]);
  return Object.fromEntries(joined);
}
