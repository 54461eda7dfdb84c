// The input of commands, and parsers for their arguments.
import { ErrorReply, OK, type Reply } from "./reply.ts";
import type { Keyspace } from "./store.ts";

/** One call of a command. */
export interface CommandCall {
  /** Without the name of the command. */
  readonly args: readonly string[];
  readonly store: Keyspace;
  /** Milliseconds of the calendar when the command began: it stays the same while a script runs. */
  readonly now: number;
  /** From 0 up to 1. */
  random(): number;
  /** Hears for how long entries of a stream must be idle before this command claims them. */
  readonly onIdleTime?: (ms: number) => void;
}

/** The number of arguments of a command (negative: at least that many), and its implementation. */
export type Command = readonly [arity: number, run: (call: CommandCall) => Reply | BlockedCommand];
export type Commands = Readonly<Record<string, Command>>;

/** A command that replies OK unless it throws. */
export function replyingOk(run: (call: CommandCall) => unknown): Command[1] {
  return (call) => {
    run(call);
    return OK;
  };
}

/** A command that waits until one of its keys has something. */
export class BlockedCommand {
  readonly keys: readonly string[];
  /** In milliseconds; 0: forever. */
  readonly timeoutMs: number;
  /** Null: still nothing. */
  readonly attempt: () => Reply;
  readonly otherwise: Reply;
  constructor(keys: readonly string[], timeoutMs: number, attempt: () => Reply, otherwise: Reply) {
    this.keys = keys;
    this.timeoutMs = timeoutMs;
    this.attempt = attempt;
    this.otherwise = otherwise;
  }
}

export const SYNTAX_ERROR = "ERR syntax error";
export const NOT_AN_INTEGER = "ERR value is not an integer or out of range";
export const NOT_A_FLOAT = "ERR value is not a valid float";

/** An integer of 64 bits. */
export function parseLong(text: string | undefined, message: string = NOT_AN_INTEGER): bigint {
  if (text === undefined) throw new ErrorReply(SYNTAX_ERROR);
  if (!/^(0|-?[1-9]\d{0,18})$/.test(text) || !fitsLong(BigInt(text))) throw new ErrorReply(message);
  return BigInt(text);
}

export const fitsLong = (value: bigint): boolean => BigInt.asIntN(64, value) === value;

/** The same as a number, for indexes, counts and times. */
export function parseInteger(text: string | undefined, message: string = NOT_AN_INTEGER): number {
  return Number(parseLong(text, message));
}

/** An integer that is at least `least`. */
export function parseAtLeast(least: number, text: string | undefined, message: string): number {
  const value = parseInteger(text, message);
  if (value < least) throw new ErrorReply(message);
  return value;
}

/** How many items a command takes out. */
export function parseCount(text: string): number {
  return parseAtLeast(0, text, "ERR value is out of range, must be positive");
}

/** Refuses more than `most` arguments, for a command whose last ones are optional. */
export function checkAtMost(most: number, args: readonly string[], message: string = SYNTAX_ERROR): void {
  if (args.length > most) throw new ErrorReply(message);
}

export function parseDouble(text: string | undefined, message: string = NOT_A_FLOAT): number {
  if (text === undefined) throw new ErrorReply(SYNTAX_ERROR);
  if (/^[+-]?inf(inity)?$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) throw new ErrorReply(message);
  return Number(text);
}

/** Options behind the fixed arguments: each name has as many values as `known` says. */
export function parseOptions(
  args: readonly string[],
  known: Readonly<Record<string, number>>,
): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (let at = 0; at < args.length; ) {
    const name = args[at]!.toUpperCase();
    const count = Object.hasOwn(known, name) ? known[name] : undefined;
    if (count === undefined || at + count >= args.length) throw new ErrorReply(SYNTAX_ERROR);
    found.set(name, args.slice(at + 1, at + 1 + count));
    at += 1 + count;
  }
  return found;
}

/** The part of a list or a text between two indexes, of which negative ones count from its end. */
export function indexRange<T extends { readonly length: number; slice(from: number, to: number): T }>(
  items: T,
  start: number,
  stop: number,
): T {
  const from = start < 0 ? Math.max(0, items.length + start) : start;
  const to = stop < 0 ? items.length + stop : stop;
  return items.slice(from, Math.max(from, to + 1));
}

/** Whether a text fits a pattern with `*`, `?`, `[a-z]` and `\`. */
export function matchesGlob(pattern: string): (text: string) => boolean {
  const literal = (one: string) => `\\x${one.charCodeAt(0).toString(16).padStart(2, "0")}`;
  // Ranges may run backwards, and a set may lack its end.
  const members = (set: string) =>
    set.replace(/\\(.)|(.)-(.)|./gs, (all, escaped, from, to) =>
      from === undefined ? literal(escaped ?? all) : [from, to].sort().map(literal).join("-"),
    );
  const source = pattern.replace(/\\(.)|\[(\^?)((?:\\.|[^\]])*)\]?|\*+|./gs, (all, escaped, not, set) => {
    if (all.startsWith("*")) return "[^]*";
    if (all === "?") return "[^]";
    return set === undefined ? literal(escaped ?? all) : `[${not}${members(set)}]`;
  });
  const expression = new RegExp(`^${source}$`);
  return (text) => expression.test(text);
}

/** `SCAN` and its like: everything in one go, because keys do not change in the middle of a command. */
export function scanReply<T>(
  items: readonly T[],
  nameOf: (item: T) => string,
  given: readonly string[],
  more = {},
): readonly T[] {
  const [cursor, ...rest] = given;
  if (!/^\d+$/.test(cursor ?? "")) throw new ErrorReply("ERR invalid cursor");
  const options = parseOptions(rest, { MATCH: 1, COUNT: 1, ...more });
  if (parseInteger(options.get("COUNT")?.[0] ?? "1") < 1) throw new ErrorReply(SYNTAX_ERROR);
  const pattern = options.get("MATCH")?.[0];
  if (cursor !== "0") return [];
  const isWanted = pattern === undefined ? () => true : matchesGlob(pattern);
  return items.filter((item) => isWanted(nameOf(item)));
}
