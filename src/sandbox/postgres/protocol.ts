// Messages of Postgres's protocol, version 3.

export interface Message {
  /** The letter that it begins with. The first messages of a connection have none. */
  readonly kind: string;
  readonly bytes: Buffer;
  /** Of a query or a statement to prepare. */
  readonly sql?: string;
}

const CANCEL = 80_877_102;
const ENCRYPTION = [80_877_103, 80_877_104];

/**
 * The complete messages in what has arrived.
 *
 * @param isFirst nothing was agreed upon yet; then there is at most one
 */
export function parseMessages(
  bytes: Buffer,
  isFirst: boolean,
): { readonly messages: readonly Message[]; readonly rest: Buffer } {
  if (isFirst) {
    const length = bytes.length < 8 ? Number.POSITIVE_INFINITY : bytes.readInt32BE(0);
    if (bytes.length < length) return { messages: [], rest: bytes };
    const code = bytes.readInt32BE(4);
    const kind = ENCRYPTION.includes(code) ? "encryption" : code === CANCEL ? "cancel" : "startup";
    return { messages: [{ kind, bytes: bytes.subarray(0, length) }], rest: bytes.subarray(length) };
  }
  const messages: Message[] = [];
  let at = 0;
  while (bytes.length >= at + 5) {
    const end = at + 1 + bytes.readInt32BE(at + 1);
    if (bytes.length < end) break;
    const message = { kind: String.fromCharCode(bytes[at]!), bytes: bytes.subarray(at, end) };
    const sql = message.kind === "Q" ? textAt(bytes, at + 5) : message.kind === "P" ? statementOf(message.bytes) : null;
    messages.push(sql === null ? message : { ...message, sql });
    at = end;
  }
  return { messages, rest: bytes.subarray(at) };
}

function textAt(bytes: Buffer, at: number): string {
  return bytes.toString("utf8", at, bytes.indexOf(0, at));
}

function statementOf(parse: Buffer): string {
  return textAt(parse, parse.indexOf(0, 5) + 1);
}

/** The same message, with the names of its prepared statements behind a prefix. */
export function prefixStatementNames({ kind, bytes }: Message, prefix: string): Buffer {
  let at: number;
  if (kind === "P") at = 5;
  else if (kind === "B") at = bytes.indexOf(0, 5) + 1;
  else if ((kind === "D" || kind === "C") && bytes[5] === "S".charCodeAt(0)) at = 6;
  else return bytes;
  if (bytes[at] === 0) return bytes;
  const named = Buffer.concat([bytes.subarray(0, at), Buffer.from(prefix), bytes.subarray(at)]);
  named.writeInt32BE(named.length - 1, 1);
  return named;
}

/** A simple query. */
export function queryMessage(sql: string): Uint8Array {
  const text = Buffer.from(`${sql}\0`);
  const head = Buffer.from("Q\0\0\0\0");
  head.writeInt32BE(text.length + 4, 1);
  return new Uint8Array(Buffer.concat([head, text]));
}

/** An error, as "feature not supported". */
export function errorMessage(message: string): Message {
  const bytes = Buffer.from(`E\0\0\0\0SERROR\0VERROR\0C0A000\0M${message}\0\0`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return { kind: "E", bytes };
}

/** Types whose values are numbers: int8, int2, int4, oid, float4, float8, numeric. */
const NUMBERS = new Set([20, 21, 23, 26, 700, 701, 1700]);
const BOOLEAN = 16;

/** The rows of an answer to a simple query. */
export function rowsOf(answer: Uint8Array): readonly Readonly<Record<string, unknown>>[] {
  const columns: { readonly name: string; readonly type: number }[] = [];
  const rows: Record<string, unknown>[] = [];
  for (const { kind, bytes } of parseMessages(Buffer.from(answer), false).messages) {
    if (kind === "E") throw new Error(`look: ${/\0M([^\0]*)/.exec(bytes.toString("utf8"))?.[1]}`);
    if (kind === "T") {
      for (let i = 0, at = 7; i < bytes.readInt16BE(5); i++) {
        const name = textAt(bytes, at);
        at += Buffer.byteLength(name) + 1;
        columns.push({ name, type: bytes.readInt32BE(at + 6) });
        at += 18;
      }
    } else if (kind === "D") {
      let at = 7;
      const row: Record<string, unknown> = {};
      for (const { name, type } of columns) {
        const length = bytes.readInt32BE(at);
        at += 4;
        row[name] = length < 0 ? null : typed(bytes.toString("utf8", at, at + length), type);
        at += Math.max(0, length);
      }
      rows.push(row);
    }
  }
  return rows;
}

function typed(text: string, type: number): unknown {
  if (type === BOOLEAN) return text === "t";
  return NUMBERS.has(type) ? Number(text) : text;
}
