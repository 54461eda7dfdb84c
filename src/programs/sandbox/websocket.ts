/** The server's side of a WebSocket (RFC 6455) on a simulated connection. One character stands for one byte. */
import { createHash } from "node:crypto";

export const OPCODE = { continuation: 0, binary: 2, close: 8, ping: 9, pong: 10 };

/** The header `Sec-WebSocket-Accept` for a client's `Sec-WebSocket-Key`. */
export function acceptanceOf(key: string): string {
  return createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
}

export function frameText(opcode: number, payload: string): string {
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 2 : length < 0x10000 ? 4 : 10);
  head[0] = 0x80 | opcode;
  head[1] = head.length === 2 ? length : head.length === 4 ? 126 : 127;
  if (head.length > 2) head.writeUIntBE(length, head.length === 4 ? 2 : 4, head.length === 4 ? 2 : 6);
  return head.toString("latin1") + payload;
}

/**
 * Parses and unmasks the first frame in the bytes that a client has sent. Returns null if the frame is still
 * incomplete.
 */
export function parseFrame(text: string): { opcode: number; payload: string; rest: string } | null {
  const bytes = Buffer.from(text, "latin1");
  const short = (bytes[1] ?? 0) & 0x7f;
  const mask = short < 126 ? 2 : short === 126 ? 4 : 10;
  if (bytes.length < mask + 4) return null;
  const end = mask + 4 + (short < 126 ? short : short === 126 ? bytes.readUInt16BE(2) : bytes.readUIntBE(4, 6));
  if (bytes.length < end) return null;
  const payload = Buffer.from(bytes.subarray(mask + 4, end).map((byte, i) => byte ^ bytes[mask + (i % 4)]!));
  return { opcode: bytes[0]! & 0x0f, payload: payload.toString("latin1"), rest: text.slice(end) };
}
