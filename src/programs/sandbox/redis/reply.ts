// The replies of Redis, in versions 2 and 3 of its protocol. All texts are bytes, one per character.

export type Reply =
  | string
  | number
  | bigint
  | null
  | readonly Reply[]
  | Status
  | ErrorReply
  | Double
  | Pairs
  | MapReply
  | SetReply
  | NullArray;

// The engine of scripts has classes of its own, in another realm: so replies are told apart by their `kind`.

/** A status reply, such as `OK`. */
export class Status {
  readonly kind = "status";
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}
export const OK = new Status("OK");

/** An error that the client gets. Its text begins with a code, such as `WRONGTYPE`. */
export class ErrorReply extends Error {
  readonly kind = "failure";
}

export class Double {
  readonly kind = "double";
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}

/**
 * A reply that is a list of pairs, such as members with their scores. Protocol version 2 (RESP2) sends both pairs and
 * maps as flat lists.
 */
export class Pairs {
  readonly kind: "pairs" | "map" | "listed map" = "pairs";
  readonly pairs: readonly (readonly [Reply, Reply])[];
  constructor(pairs: Iterable<readonly [Reply, Reply]>) {
    this.pairs = [...pairs];
  }
}

export class MapReply extends Pairs {
  override readonly kind: "map" | "listed map" = "map";
}

/** A map reply that protocol version 2 (RESP2) sends as a list of pairs instead of a flat list. */
export class ListedMap extends MapReply {
  override readonly kind = "listed map";
}

export class SetReply {
  readonly kind = "set";
  readonly items: readonly string[];
  constructor(items: Iterable<string>) {
    this.items = [...items];
  }
}

/** The null array reply, which a command sends in place of an array. */
export class NullArray {
  readonly kind = "nothing";
}
export const NULL_ARRAY = new NullArray();

/** Formats a floating-point number as Redis does. */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
  if (Object.is(value, -0)) return "-0";
  if (Math.abs(value) >= 2 ** 63) return value.toExponential();
  return String(Number.isInteger(value) ? BigInt(value) : value);
}

export function encodeReply(reply: Reply, version: 2 | 3): string {
  const listed = (sign: string, items: readonly Reply[], length = items.length) =>
    `${sign}${length}\r\n${items.map((item) => encodeReply(item, version)).join("")}`;
  if (typeof reply === "string") return `$${reply.length}\r\n${reply}\r\n`;
  if (typeof reply === "number" || typeof reply === "bigint") return `:${reply}\r\n`;
  if (reply === null) return version === 2 ? "$-1\r\n" : "_\r\n";
  if (!("kind" in reply)) return listed("*", reply);
  switch (reply.kind) {
    case "status":
      return `+${reply.text}\r\n`;
    case "failure":
      return `-${reply.message.replace(/[\r\n]/g, " ")}\r\n`;
    case "nothing":
      return version === 2 ? "*-1\r\n" : "_\r\n";
    case "double":
      return version === 2 ? encodeReply(formatDouble(reply.value), version) : `,${formatDouble(reply.value)}\r\n`;
    case "set":
      return listed(version === 2 ? "*" : "~", reply.items);
    case "pairs":
      return listed("*", version === 2 ? reply.pairs.flat() : reply.pairs);
    case "map":
      return version === 2 ? listed("*", reply.pairs.flat()) : listed("%", reply.pairs.flat(), reply.pairs.length);
    case "listed map":
      return version === 2 ? listed("*", reply.pairs) : listed("%", reply.pairs.flat(), reply.pairs.length);
  }
}

/** Parses received bytes into complete commands, and returns them with the incomplete rest. */
export function parseCommands(bytes: string): { readonly commands: readonly string[][]; readonly rest: string } {
  const commands: string[][] = [];
  let at = 0;
  for (;;) {
    const end = bytes.indexOf("\r\n", at);
    if (end === -1) return { commands, rest: bytes.slice(at) };
    if (bytes[at] !== "*") {
      // A line, as a person types it.
      commands.push(bytes.slice(at, end).split(/\s+/).filter(Boolean));
      at = end + 2;
      continue;
    }
    const parts: string[] = [];
    let next = end + 2;
    for (let left = Number(bytes.slice(at + 1, end)); left > 0; left--) {
      const line = bytes.indexOf("\r\n", next);
      const length = Number(bytes.slice(next + 1, line));
      if (line === -1 || bytes.length < line + 4 + length) return { commands, rest: bytes.slice(at) };
      parts.push(bytes.slice(line + 2, line + 2 + length));
      next = line + 4 + length;
    }
    commands.push(parts);
    at = next;
  }
}
