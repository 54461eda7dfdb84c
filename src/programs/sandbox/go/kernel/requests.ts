/** Carries out the requests and streams of simulated clients, over HTTP/1.1, HTTP/2 or gRPC. */

import { StringDecoder } from "node:string_decoder";
import {
  frameMessage,
  type GrpcMethod,
  grpcStatusOf,
  MessageReader,
  MessageTooLarge,
  messagesOf,
} from "../../grpc/wire.ts";
import {
  type HttpAnswer,
  type HttpHeaders,
  type HttpRequest,
  type StreamControl,
  UNREAD_LENGTH_MAX,
} from "../../node/http.ts";
import type { Variations } from "../../node/realm/variations.ts";
import { PieceReader } from "../../node/realm/varied-stream.ts";
import { NO_BYTES } from "./descriptors.ts";
import { Http1Socket } from "./http1.ts";
import { Http2Socket } from "./http2.ts";
import { type Listener, LOOPBACK, type RequestHead, type RequestSocket, type ResponseListener } from "./sockets.ts";

interface ExchangeOptions {
  readonly listener: Listener;
  readonly sourcePort: number;
  /** Null for a probe. */
  readonly variations: Variations | null;
  /** Whether the client gets each part of the response as it arrives. */
  readonly isStream: boolean;
  /** The method that the request calls, if it is a gRPC call. */
  readonly grpc: GrpcMethod | undefined;
  /** Whether the program still runs, and the listener is still open. */
  isListening(): boolean;
  respond(answer: HttpAnswer): void;
  reportGap(name: string): void;
}

const GRPC_TYPE = "application/grpc";
const UNSUPPORTED_MEDIA_TYPE = 415;

/** One request of a client, from its connection to the end of its response. */
export class Exchange implements ResponseListener {
  readonly #options: ExchangeOptions;
  readonly #head: RequestHead;
  readonly #content: Buffer;
  readonly #text = new StringDecoder();
  readonly #messages = new MessageReader();
  #socket: RequestSocket;
  #status = 0;
  #fields: readonly string[] = [];
  #isGrpcResponse = false;
  /** The pieces of the body that the client has not got yet. For gRPC, each piece is a message as JSON. */
  readonly #pieces: string[] = [];
  #unreadLength = 0;
  #isOver = false;

  /** Opens a connection, and queues the request for the server to read. Throws if the request cannot be sent. */
  constructor(request: HttpRequest, options: ExchangeOptions) {
    const { grpc, listener } = options;
    const { headers, ...line } = grpc === undefined ? encodeHttp(request) : encodeGrpc(request, grpc);
    const own = Object.entries(request.headers ?? {}).map(([name, value]) => [name.toLowerCase(), String(value)]);
    this.#options = options;
    this.#content = line.content;
    this.#head = {
      ...line,
      headers: { host: `${LOOPBACK}:${listener.local.port}`, ...headers, ...Object.fromEntries(own) },
    };
    this.#socket =
      grpc === undefined ? this.#connect(new Http1Socket(this.#head, this.#content, this)) : this.#connectHttp2();
  }

  /** Closes the server's end of the connection. */
  close(): void {
    this.#socket.close();
  }

  control(control: StreamControl): void {
    const socket = this.#socket;
    if (control.stream === "cancel") {
      this.#isOver = true;
      socket.close();
    } else if (control.stream === "read") this.#countUnread(-control.length);
    else if (socket instanceof Http2Socket) {
      const bytes = control.stream === "send" ? frameMessage(this.#options.grpc!.encode(control.message)) : NO_BYTES;
      socket.send(bytes, control.stream === "end");
    }
  }

  onHead(status: number, fields: readonly string[]): void {
    this.#status = status;
    this.#fields = fields;
    this.#isGrpcResponse =
      this.#socket instanceof Http2Socket && headersOf(fields)["content-type"]?.startsWith(GRPC_TYPE) === true;
  }

  onData(bytes: Buffer): void {
    const { grpc } = this.#options;
    if (grpc === undefined) this.#pieces.push(this.#text.write(bytes));
    else if (this.#isGrpcResponse) this.#decode(grpc, bytes);
    this.#streamPieces();
  }

  #streamPieces(): void {
    const { grpc, isStream, respond } = this.#options;
    if (!isStream || this.#isOver || this.#status >= 400) return;
    for (const piece of this.#pieces.splice(0)) {
      const body = grpc === undefined ? piece : `${piece}\n`;
      if (body !== "") respond({ status: this.#status, body, isPartial: true });
      this.#countUnread(body.length);
    }
  }

  onEnd(trailers: readonly string[]): void {
    const { grpc } = this.#options;
    const headers = headersOf([...this.#fields, ...trailers]);
    if (grpc !== undefined) this.#finish(this.#grpcAnswer(grpc, headers));
    // As a response, this refusal would count as a successful probe.
    else if (this.#isGrpcResponse && this.#status === UNSUPPORTED_MEDIA_TYPE)
      this.#finish({ error: "the port speaks only gRPC, which needs the option proto and requests with grpc" });
    else this.#finish({ status: this.#status, body: this.#pieces.join("") + this.#text.end(), headers });
  }

  onError(error: string): void {
    const needsHttp2 = this.#socket instanceof Http1Socket && this.#socket.needsHttp2;
    if (needsHttp2 && !this.#isOver && this.#options.isListening()) this.#socket = this.#connectHttp2();
    else this.#finish({ error });
  }

  #connectHttp2(): RequestSocket {
    const { isStream, grpc } = this.#options;
    const socket = new Http2Socket(this.#head, this);
    socket.send(this.#content, !(isStream && grpc?.takesStream));
    return this.#connect(socket);
  }

  #connect(socket: RequestSocket): RequestSocket {
    const { listener, sourcePort, variations } = this.#options;
    socket.reader = variations && new PieceReader(variations, "a client");
    socket.local = { address: LOOPBACK, port: listener.local.port };
    socket.remote = { address: LOOPBACK, port: sourcePort };
    listener.backlog.push(socket);
    return socket;
  }

  #countUnread(length: number): void {
    this.#unreadLength += length;
    if (this.#socket instanceof Http2Socket) this.#socket.setPaused(this.#unreadLength >= UNREAD_LENGTH_MAX);
  }

  #decode(grpc: GrpcMethod, bytes: Buffer): void {
    try {
      for (const message of this.#messages.read(bytes, grpc.answerBytesMax))
        this.#pieces.push(JSON.stringify(grpc.decode(message)));
    } catch (error) {
      this.#streamPieces();
      if (error instanceof MessageTooLarge)
        this.#finish(this.#grpcAnswer(grpc, headersOf([...this.#fields, ...error.trailers])));
      else this.#finish(this.#misfit(grpc, (error as Error).message));
      this.close();
    }
  }

  /** No property can judge an answer that cannot be read, so such an answer also leaves the run undecided. */
  #misfit({ name }: GrpcMethod, reason: string): HttpAnswer {
    const gap = `a type of answer to ${name} that the option proto does not describe`;
    this.#options.reportGap(gap);
    return { error: `${gap}: ${reason}` };
  }

  #grpcAnswer(grpc: GrpcMethod, headers: HttpHeaders): HttpAnswer {
    const result = grpcStatusOf(headers);
    if (result === null) return { error: `the response has the HTTP status ${this.#status}, but no gRPC status` };
    const { code, status, message } = result;
    if (code !== "OK")
      return { status, code, body: message, headers, ...(this.#pieces.length > 0 && { followsMessages: true }) };
    if (this.#messages.isInMessage) return { error: "the response ends within a message" };
    if (this.#options.isStream) return { status, code, body: "", headers };
    if (grpc.returnsStream) return { status, code, body: `[${this.#pieces.join(",")}]`, headers };
    if (this.#pieces.length !== 1) return this.#misfit(grpc, `it has ${this.#pieces.length} messages`);
    return { status, code, body: this.#pieces[0]!, headers };
  }

  #finish(answer: HttpAnswer): void {
    if (!this.#isOver) this.#options.respond(answer);
    this.#isOver = true;
  }
}

type Encoded = RequestHead & { readonly content: Buffer };

function encodeHttp({ method = "GET", path = "/", body }: HttpRequest): Encoded {
  if (/[^\x21-\xff]/.test(path)) throw new Error("Request path contains unescaped characters");
  const isJson = body !== undefined && typeof body !== "string";
  const content = Buffer.from(isJson ? JSON.stringify(body) : (body ?? ""));
  const headers = {
    connection: "close",
    ...(isJson && { "content-type": "application/json" }),
    "content-length": String(content.length),
  };
  return { method: method.toUpperCase(), path: path || "/", headers, content };
}

function encodeGrpc({ body }: HttpRequest, grpc: GrpcMethod): Encoded {
  const content = Buffer.concat(messagesOf(grpc, body).map((message) => frameMessage(grpc.encode(message))));
  return { method: "POST", path: `/${grpc.name}`, headers: { "content-type": GRPC_TYPE, te: "trailers" }, content };
}

/**
 * Converts raw HTTP header fields to an object with lower-case names.
 *
 * @param fields alternating header names and values
 */
function headersOf(fields: readonly string[]): HttpHeaders {
  const all = new Map<string, string[]>();
  for (let i = 0; i < fields.length; i += 2) all.getOrInsert(fields[i]!.toLowerCase(), []).push(fields[i + 1]!);
  const joined = [...all].map(([name, values]) => [name, name === "set-cookie" ? values : values.join(", ")]);
  return Object.fromEntries(joined);
}
