/** The client side of HTTP/2 without TLS (RFC 9113), for one request on one connection. */
import { createRequire } from "node:module";
import type { Duplex } from "node:stream";
import { HANG_UP, type RequestHead, RequestSocket, type ResponseListener } from "./sockets.ts";

type Codec = { create(options: object): Duplex & { execute(): void } };

const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, window: 8, continuation: 9 };
const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 };
const FRAME_HEAD_BYTES = 9;
const PRIORITY_BYTES = 5;
const SETTING_BYTES = 6;
const SETTINGS_INITIAL_WINDOW_SIZE = 4;
/** SETTINGS_ENABLE_PUSH is 0. */
const OWN_SETTINGS = Buffer.from([0, 2, 0, 0, 0, 0]);
// The initial values of RFC 9113, 6.5.2.
const PAYLOAD_BYTES_MAX = 16_384;
const WINDOW_BYTES = 65_535;
const HPACK_OPTIONS = { table: { maxSize: 4096 } };
const CONNECTION = 0;
const STREAM = 1;
/** The headers that HTTP/2 forbids (8.2.2), or replaces by a pseudo-header. */
const OMITTED_HEADER = /^(host|connection|proxy-connection|keep-alive|transfer-encoding|upgrade)$/;

let hpack: { readonly compressor: Codec; readonly decompressor: Codec } | undefined;

/** Whether the first bytes from a server are the SETTINGS frame with which HTTP/2 begins. */
export function isServerPreface(bytes: Buffer): boolean {
  return (
    bytes.length >= FRAME_HEAD_BYTES &&
    bytes[0] === 0 &&
    bytes[3] === FRAME.settings &&
    bytes.readUInt32BE(5) === CONNECTION
  );
}

export class Http2Socket extends RequestSocket {
  readonly #listener: ResponseListener;
  readonly #decompressor: ReturnType<Codec["create"]>;
  #received = Buffer.alloc(0);
  #hasPreface = false;
  #hasHead = false;
  #headersEndStream = false;
  #unsent = Buffer.alloc(0);
  #body: "open" | "ending" | "ended" = "open";
  /** The bytes that the server still takes. The stream's window is the sum of the last two. */
  readonly #window = { connection: WINDOW_BYTES, initial: WINDOW_BYTES, stream: 0 };
  /** The received bytes for which the server has got no new window yet. */
  #uncredited = 0;
  #isPaused = false;

  constructor({ method, path, headers }: RequestHead, listener: ResponseListener) {
    super();
    hpack ??= createRequire(import.meta.url)("hpack.js");
    this.#listener = listener;
    this.#decompressor = hpack!.decompressor.create(HPACK_OPTIONS);
    const pseudo = { ":method": method, ":scheme": "http", ":path": path, ":authority": headers["host"] };
    const fields = [
      ...Object.entries(pseudo),
      ...Object.entries(headers).filter(([name]) => !OMITTED_HEADER.test(name)),
    ];
    const compressor = hpack!.compressor.create(HPACK_OPTIONS);
    compressor.write(fields.map(([name, value]) => ({ name, value, neverIndex: true, huffman: false })));
    const block: Buffer = compressor.read();
    this.unread.push(Buffer.from(PREFACE));
    this.#queue(FRAME.settings, 0, CONNECTION, OWN_SETTINGS);
    for (let at = 0; at < block.length; at += PAYLOAD_BYTES_MAX) {
      const end = at + PAYLOAD_BYTES_MAX;
      const flags = end >= block.length ? FLAG.endHeaders : 0;
      this.#queue(at === 0 ? FRAME.headers : FRAME.continuation, flags, STREAM, block.subarray(at, end));
    }
  }

  /** Adds bytes to the body of the request. */
  send(bytes: Buffer, isLast: boolean): void {
    this.#unsent = Buffer.concat([this.#unsent, bytes]);
    if (isLast) this.#body = "ending";
    this.#flush();
  }

  /** While the socket is paused, the server gets no new window, so its writes soon block. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#credit();
  }

  write(bytes: Buffer): void {
    // A real client would keep its connection, so the server's last frames must not fail.
    if (this.hasHungUp) return;
    this.#received = Buffer.concat([this.#received, bytes]);
    while (!this.hasHungUp && this.#received.length >= FRAME_HEAD_BYTES) {
      const frame = this.#received;
      this.#hasPreface ||= isServerPreface(frame);
      if (!this.#hasPreface) return void this.#fail("the port does not speak HTTP/2");
      const end = FRAME_HEAD_BYTES + frame.readUIntBE(0, 3);
      if (frame.length < end) return;
      this.#received = frame.subarray(end);
      try {
        this.#onFrame(frame[3]!, frame[4]!, frame.readUInt32BE(5), frame.subarray(FRAME_HEAD_BYTES, end));
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        this.#fail("the server has sent an HTTP/2 frame that is too short");
      }
    }
  }

  close(): void {
    this.#fail(HANG_UP);
  }

  #onFrame(type: number, flags: number, stream: number, payload: Buffer): void {
    switch (type) {
      case FRAME.data:
        this.#uncredited += payload.length;
        this.#listener.onData(withoutPadding(payload, flags));
        if (flags & FLAG.endStream) this.#end();
        else this.#credit();
        break;
      case FRAME.headers:
        this.#headersEndStream = (flags & FLAG.endStream) !== 0;
        this.#onHeaders(withoutPadding(payload, flags).subarray(flags & FLAG.priority ? PRIORITY_BYTES : 0), flags);
        break;
      case FRAME.continuation:
        this.#onHeaders(payload, flags);
        break;
      case FRAME.settings:
        if (flags & FLAG.ack) break;
        for (let at = 0; at < payload.length; at += SETTING_BYTES)
          if (payload.readUInt16BE(at) === SETTINGS_INITIAL_WINDOW_SIZE)
            this.#window.initial = payload.readUInt32BE(at + 2);
        this.#queue(FRAME.settings, FLAG.ack, CONNECTION, Buffer.alloc(0));
        this.#flush();
        break;
      case FRAME.window:
        this.#window[stream === CONNECTION ? "connection" : "stream"] += payload.readUInt32BE(0);
        this.#flush();
        break;
      case FRAME.ping:
        if (!(flags & FLAG.ack)) this.#queue(FRAME.ping, FLAG.ack, CONNECTION, payload);
        break;
      case FRAME.reset:
        this.#fail(`the server has reset the stream with HTTP/2 error ${payload.readUInt32BE(0)}`);
        break;
      case FRAME.goAway:
        // A server that shuts down still answers the streams up to the one that it names.
        if (payload.readUInt32BE(0) < STREAM) this.#fail("the server takes no more requests (GOAWAY)");
    }
  }

  #onHeaders(fragment: Buffer, flags: number): void {
    const decompressor = this.#decompressor;
    if (fragment.length > 0) decompressor.write(fragment);
    if (!(flags & FLAG.endHeaders)) return;
    // Add no listener for errors. Node keeps a stream until its next tick, which comes only after a whole batch of runs,
    // and a listener would keep this process and its files too.
    try {
      decompressor.execute();
    } catch (error) {
      return void this.#fail(`the response has invalid headers: ${(error as Error).message}`);
    }
    let status = 0;
    const fields: string[] = [];
    for (let field = decompressor.read(); field !== null; field = decompressor.read()) {
      if (field.name === ":status") status = Number(field.value);
      else fields.push(field.name, field.value);
    }
    if (this.#hasHead) return void this.#end(fields);
    this.#hasHead = status >= 200;
    if (this.#hasHead) this.#listener.onHead(status, fields);
    if (this.#headersEndStream) this.#end();
  }

  #flush(): void {
    const window = this.#window;
    while (this.#body !== "ended") {
      const room = Math.max(0, Math.min(window.connection, window.initial + window.stream, PAYLOAD_BYTES_MAX));
      const payload = this.#unsent.subarray(0, room);
      this.#unsent = this.#unsent.subarray(payload.length);
      const isLast = this.#body === "ending" && this.#unsent.length === 0;
      if (payload.length === 0 && !isLast) return;
      window.connection -= payload.length;
      window.stream -= payload.length;
      this.#queue(FRAME.data, isLast ? FLAG.endStream : 0, STREAM, payload);
      if (isLast) this.#body = "ended";
    }
  }

  #credit(): void {
    if (this.#isPaused || this.#uncredited < WINDOW_BYTES / 4) return;
    const increment = Buffer.alloc(4);
    increment.writeUInt32BE(this.#uncredited);
    this.#uncredited = 0;
    for (const stream of [CONNECTION, STREAM]) this.#queue(FRAME.window, 0, stream, increment);
  }

  #queue(type: number, flags: number, stream: number, payload: Buffer): void {
    const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, stream]);
    head.writeUIntBE(payload.length, 0, 3);
    if (!this.hasHungUp) this.unread.push(Buffer.concat([head, payload]));
  }

  #end(trailers: readonly string[] = []): void {
    if (!this.#hasHead) this.#fail("the response has no status");
    else if (this.hangUp()) this.#listener.onEnd(trailers);
  }

  #fail(error: string): void {
    if (this.hangUp()) this.#listener.onError(error);
  }
}

function withoutPadding(payload: Buffer, flags: number): Buffer {
  return flags & FLAG.padded ? payload.subarray(1, payload.length - payload.readUInt8(0)) : payload;
}
