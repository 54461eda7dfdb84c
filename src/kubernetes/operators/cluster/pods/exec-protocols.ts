/**
 * Implements the two protocols, WebSocket and SPDY, over which `exec` streams a command's input and output
 * (apimachinery pkg/util/remotecommand). In strings, one character stands for one byte.
 */

import { acceptanceOf, frameText, OPCODE, parseFrame } from "../../../../programs/sandbox/websocket.ts";
import { type HttpRequest, headerOf } from "../../../cluster/http/http.ts";
import type { Line, Stream } from "./answers.ts";

/** The channels in the order of their numbers in a WebSocket. */
const CHANNELS = ["stdin", "stdout", "stderr", "error", "resize"] as const;
export type Channel = (typeof CHANNELS)[number];

/**
 * A command that a program has started in a container with `exec`, and that runs once its standard input has arrived.
 */
export interface Command {
  /** The streams, such as `stdin`, `stdout` and `stderr`, that the `exec` request asks for. */
  readonly channels: readonly Channel[];
  /** Runs the command and returns the output for each channel. The output for `error` is a Status. */
  run(stdin: string, line: Line): Partial<Record<Channel, string>>;
}

const V4 = "v4.channel.k8s.io";
const V5 = "v5.channel.k8s.io";

/**
 * Upgrades a connection to the protocol that its request asks for, WebSocket or SPDY. Returns null if the request asks
 * for no known protocol.
 */
export function upgrade(http: HttpRequest, command: Command, line: Line): Stream | null {
  const switched = (...headers: readonly string[]) =>
    line.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n${headers.join("\r\n")}\r\n\r\n`);
  const protocol = headerOf(http, "upgrade").toLowerCase();
  if (protocol === "spdy/3.1") {
    switched("Upgrade: SPDY/3.1", `X-Stream-Protocol-Version: ${V4}`);
    return spdy(command, { text: "", ids: [], stdin: "" });
  }
  const version = [V5, V4].find((one) => headerOf(http, "sec-websocket-protocol").includes(one));
  if (protocol !== "websocket" || version === undefined) return null;
  const acceptance = acceptanceOf(headerOf(http, "sec-websocket-key"));
  switched("Upgrade: websocket", `Sec-WebSocket-Accept: ${acceptance}`, `Sec-WebSocket-Protocol: ${version}`);
  // Only version 5 of the protocol can signal the end of stdin.
  const waits = version === V5 && command.channels.includes("stdin");
  return waits ? webSocket(command, { text: "", stdin: "", channel: 0 }) : finishWebSocket(command, "", line);
}

/**
 * The handler of a finished connection, which ignores further bytes. The client closes the connection when it has read
 * everything.
 */
const finished: Stream = () => finished;

const END_OF_CHANNEL = 255;

function webSocket(command: Command, before: { text: string; stdin: string; channel: number }): Stream {
  return (bytes, line) => {
    let { stdin, channel } = before;
    let text = before.text + bytes;
    for (let frame = parseFrame(text); frame !== null; frame = parseFrame(text)) {
      const { opcode, payload } = frame;
      text = frame.rest;
      if (opcode === OPCODE.close) return null;
      if (opcode === OPCODE.ping) line.write(frameText(OPCODE.pong, payload));
      if (opcode > OPCODE.close) continue;
      const isFirst = opcode !== OPCODE.continuation;
      if (isFirst) channel = payload.charCodeAt(0);
      if (channel === END_OF_CHANNEL && payload.endsWith("\0")) return finishWebSocket(command, stdin, line);
      if (channel === 0) stdin += payload.slice(isFirst ? 1 : 0);
    }
    return webSocket(command, { text, stdin, channel });
  };
}

function finishWebSocket(command: Command, stdin: string, line: Line): Stream {
  const output = command.run(stdin, line);
  const frames = CHANNELS.map((channel, number) =>
    output[channel] && command.channels.includes(channel)
      ? frameText(OPCODE.binary, String.fromCharCode(number) + output[channel])
      : "",
  );
  // 1000: a normal closure.
  line.write(frames.join("") + frameText(OPCODE.close, "\x03\xe8"));
  return () => null;
}

/**
 * The order in which client-go opens its streams (tools/remotecommand, createStreams). Relying on it saves parsing
 * their headers.
 */
const SPDY_ORDER: readonly Channel[] = ["error", "stdin", "stdout", "stderr", "resize"];
/** The first 32-bit word of each kind of control frame in SPDY 3. In a data frame, that word is the stream id. */
const SYN_STREAM = 0x8003_0001;
const SYN_REPLY = 0x8003_0002;
const PING = 0x8003_0006;
const FIN = 1;
const ZLIB_HEADER = "\x78\x01";
/** An empty SPDY header list, encoded as a stored deflate block, followed by the empty block that flushes it. */
const NO_HEADERS = "\x00\x04\x00\xfb\xff\0\0\0\0\x00\x00\x00\xff\xff";
const DATA_BYTES_MAX = 0xff_ffff;

function spdyFrame(first: number, flags: number, payload: string): string {
  const head = Buffer.alloc(8);
  head.writeUInt32BE(first);
  head.writeUInt32BE(flags * 2 ** 24 + payload.length, 4);
  return head.toString("latin1") + payload;
}

const wordAt = (text: string, at: number) => Buffer.from(text.slice(at, at + 4), "latin1").readUInt32BE();

function spdy(command: Command, before: { text: string; ids: readonly number[]; stdin: string }): Stream {
  const channels = SPDY_ORDER.filter((channel) => command.channels.includes(channel));
  return (bytes, line) => {
    let { ids, stdin } = before;
    let text = before.text + bytes;
    let isWaiting = channels.includes("stdin");
    while (text.length >= 8 && text.length >= 8 + (wordAt(text, 4) & DATA_BYTES_MAX)) {
      const first = wordAt(text, 0);
      const flags = text.charCodeAt(4);
      const end = 8 + (wordAt(text, 4) & DATA_BYTES_MAX);
      const payload = text.slice(8, end);
      text = text.slice(end);
      if (first === PING) line.write(spdyFrame(PING, 0, payload));
      else if (first === SYN_STREAM) {
        line.write(spdyFrame(SYN_REPLY, 0, payload.slice(0, 4) + (ids.length === 0 ? ZLIB_HEADER : "") + NO_HEADERS));
        ids = [...ids, wordAt(payload, 0)];
      } else if (first === ids[channels.indexOf("stdin")]) {
        stdin += payload;
        isWaiting = (flags & FIN) === 0;
      }
    }
    // The client writes its input only after it has opened all streams.
    if (ids.length < channels.length || isWaiting) return spdy(command, { text, ids, stdin });
    const output = command.run(stdin, line);
    line.write(
      channels
        .map((channel, i) => spdyFrame(ids[i]!, FIN, output[channel] ?? ""))
        .reverse()
        .join(""),
    );
    return finished;
  };
}
