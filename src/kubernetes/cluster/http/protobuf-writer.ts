/** Fields in the wire format of protobuf. In the texts that these functions return, one character is one byte. */

function varint(value: number): string {
  if (value >= 0 && value < 128) return String.fromCharCode(value);
  let text = "";
  let rest = BigInt.asUintN(64, BigInt(Math.trunc(value)));
  for (; rest >= 128n; rest >>= 7n) text += String.fromCharCode(Number(rest & 127n) | 128);
  return text + String.fromCharCode(Number(rest));
}

/** Encodes an integer or a boolean as protobuf field `number`. */
export function integerField(number: number, value: number | boolean): string {
  // JavaScript rounds the largest integer of 64 bits up, to one that does not fit.
  return varint(number * 8) + (Number(value) >= 2 ** 63 ? `${"\xff".repeat(8)}\x7f` : varint(Number(value)));
}

export function doubleField(number: number, value: number): string {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, value, true);
  return varint(number * 8 + 1) + String.fromCharCode(...new Uint8Array(view.buffer));
}

/** Encodes a nested message or raw bytes as the length-delimited protobuf field `number`. */
export function bytesField(number: number, bytes: string): string {
  return varint(number * 8 + 2) + varint(bytes.length) + bytes;
}

export function textField(number: number, text: string): string {
  return bytesField(number, /[\u0080-\uffff]/.test(text) ? Buffer.from(text, "utf8").toString("latin1") : text);
}

/** Returns the encoding that turns the body of a response with these headers into bytes. */
export function bodyEncoding(headers: Readonly<Record<string, string>>): "latin1" | "utf8" {
  return headers["content-type"]?.includes("protobuf") === true ? "latin1" : "utf8";
}
