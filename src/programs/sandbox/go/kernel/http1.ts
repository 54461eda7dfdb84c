/** The client side of HTTP/1.1, for one request on one connection. */
import { maxHeaderSize } from "node:http";
import { HOST_SERVICES } from "../../node/platform.ts";
import { fail } from "./errors.ts";
import { isServerPreface } from "./http2.ts";
import { HANG_UP, type RequestHead, RequestSocket, type ResponseListener } from "./sockets.ts";

/** Node's parser of http. The constants `kOn…` of its class are the indexes of its callbacks. */
interface Parser {
  initialize(type: number, resource: object, headerBytesMax: number, leniency: number): void;
  execute(bytes: Buffer): number | Error;
  finish(): void;
  close(): void;
  [callback: number]: (...args: never[]) => unknown;
}
type ParserClass = (new () => Parser) & Readonly<Record<`kOn${string}` | "RESPONSE", number>>;

/** Go's server reads this much to recognize HTTP/2 (`maybeServeUnencryptedHTTP2` in net/http). */
const PEEKED_BYTES = "PRI * HTTP/2.0".length;

export class Http1Socket extends RequestSocket {
  readonly #listener: ResponseListener;
  readonly #parser: Parser;
  readonly #requestBytes: number;
  #isServerPreface: boolean | undefined;
  /** Null until the response is complete. */
  #trailers: readonly string[] | null = null;
  #error: string | null = null;

  constructor({ method, path, headers }: RequestHead, body: Buffer, listener: ResponseListener) {
    super();
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const request = Buffer.concat([Buffer.from(`${method} ${path} HTTP/1.1\r\n${lines.join("")}\r\n`, "latin1"), body]);
    this.unread.push(request);
    this.#requestBytes = request.length;
    this.#listener = listener;
    this.#parser = responseParser(method === "HEAD", listener, (trailers) => {
      this.#trailers = trailers;
    });
  }

  /** After an error: whether the server speaks only HTTP/2, and so cannot have carried out the request. */
  get needsHttp2(): boolean {
    return this.#isServerPreface ?? this.unread[0]?.length === this.#requestBytes - PEEKED_BYTES;
  }

  write(bytes: Buffer): void {
    if (this.hasHungUp) fail("EPIPE");
    this.#isServerPreface ??= isServerPreface(bytes);
    const result = this.#parser.execute(bytes);
    if (result instanceof Error) this.#error = result.message;
    if (this.#trailers !== null || this.#error !== null) this.close();
  }

  close(): void {
    if (!this.hangUp()) return;
    // A response without a length ends with its connection.
    if (this.#trailers === null && this.#error === null) this.#parser.finish();
    this.#parser.close();
    if (this.#trailers !== null) this.#listener.onEnd(this.#trailers);
    else this.#listener.onError(this.#error ?? HANG_UP);
  }
}

function responseParser(
  hasNoBody: boolean,
  listener: ResponseListener,
  done: (trailers: readonly string[]) => void,
): Parser {
  const HTTPParser = HOST_SERVICES.httpParser.HTTPParser as ParserClass;
  const parser = new HTTPParser();
  let status = 0;
  let fields: string[] = [];
  parser.initialize(HTTPParser.RESPONSE, {}, maxHeaderSize, 0);
  parser[HTTPParser.kOnHeaders!] = (some: string[]) => fields.push(...some);
  parser[HTTPParser.kOnHeadersComplete!] = (...args: unknown[]) => {
    const [, , rest = [], , , code] = args as [number, number, string[] | undefined, unknown, unknown, number];
    fields.push(...rest);
    status = code;
    if (status >= 200) listener.onHead(status, fields.splice(0));
    return hasNoBody ? 1 : 0;
  };
  parser[HTTPParser.kOnBody!] = (bytes: Buffer) => listener.onData(bytes);
  parser[HTTPParser.kOnMessageComplete!] = () => {
    if (status >= 200) done(fields);
    fields = [];
  };
  return parser;
}
