/** Parses a line printed by one of Go's common loggers: zap, klog, slog, hclog, logrus and the `log` package. */
import { isObject } from "../../../../../models/kernel/index.ts";
import { withoutColors } from "../../../../engine/narration/text.ts";
import { parseJson } from "../../json.ts";
import { parsePairs, quotedAt, unquote } from "./key-values.ts";

/** The severity of a log entry. The `panic` level of zap and logrus is mapped to `fatal`. */
export type LogLevel = "debug" | "info" | "warn" | "error" | "fatal";

/** A log entry, without its time. */
export interface LogEntry {
  readonly level: LogLevel;
  readonly message: string;
  /** The field `error` or `err`. */
  readonly error: string | null;
  /** The other fields, in their order. Values are strings, unless the logger writes JSON. */
  readonly fields: Readonly<Record<string, unknown>>;
}

type Fields = LogEntry["fields"];

const LEVELS: readonly (readonly [RegExp, LogLevel])[] = [
  // zap and slog print the verbosity of logr as `Level(-2)` and `DEBUG+2`.
  [/^(trace?|debug?|level\(-\d+\))([+-]\d+)?$/i, "debug"],
  [/^info([+-]\d+)?$/i, "info"],
  [/^warn(ing)?([+-]\d+)?$/i, "warn"],
  [/^(error?|dpanic)([+-]\d+)?$/i, "error"],
  [/^(fatal?|panic?)$/i, "fatal"],
];
const KLOG_LEVELS: Readonly<Record<string, LogLevel>> = { I: "info", W: "warn", E: "error", F: "fatal" };
const TIME_KEYS = ["ts", "time", "timestamp", "@timestamp"];

/** Parses a log line. Returns null if the line is in none of the known formats. */
export function parseLogLine(line: string): LogEntry | null {
  const text = withoutColors(line);
  if (text.startsWith("{")) return fromJson(text);
  return (
    fromKlog(text) ?? fromZapConsole(text) ?? fromHclog(text) ?? fromLog(text) ?? fromLogrus(text) ?? fromPairs(text)
  );
}

/** Parses a JSON log line, such as `{"level":"info","ts":…,"msg":"…"}`. hclog prefixes its own keys with `@`. */
function fromJson(text: string): LogEntry | null {
  const all = jsonObject(text);
  if (all === null) return null;
  if ("@message" in all) {
    const { "@level": level, "@message": msg, "@module": logger, "@caller": caller, ...rest } = all;
    return fromFields({ level, msg, logger, caller, ...rest });
  }
  if ("message" in all && !("msg" in all) && ("ts" in all || "time" in all)) {
    const { message: msg, ...rest } = all;
    return fromFields({ msg, ...rest });
  }
  // Kubernetes' JSON format has no level. Only errors have no verbosity.
  if (!("level" in all) && "ts" in all && "caller" in all) {
    const { v, ...rest } = all;
    return fromFields({ level: v === undefined ? "error" : v === 0 ? "info" : "debug", ...rest });
  }
  return fromFields(all);
}

/**
 * Parses a klog line, such as `E0101 00:00:01.000000 1 file.go:12] "message" key="value"`. Free text may follow the
 * bracket instead.
 */
function fromKlog(text: string): LogEntry | null {
  const [, letter, caller, rest = ""] = /^([IWEF])\d{4} [\d:.]+ +\d+ (\S+:\d+)\] (.*)$/s.exec(text) ?? [];
  if (letter === undefined) return null;
  const quoted = quotedAt(rest, 0);
  const pairs = quoted === null ? null : parsePairs(rest.slice(quoted.length));
  return entryOf(KLOG_LEVELS[letter]!, pairs === null ? rest : unquote(quoted!), { ...pairs, caller });
}

/**
 * Parses a line in zap's console format: time, level, logger, caller, message and JSON fields, separated by tabs. Only
 * the level and the message are always present.
 */
function fromZapConsole(text: string): LogEntry | null {
  const columns = text.split("\t");
  const [name = "", ...rest] = /^\d/.test(text) ? columns.slice(1) : columns;
  const level = levelOf(name);
  if (level === null || rest.length === 0) return null;
  const fields = rest.length > 1 ? jsonObject(rest.at(-1)!) : null;
  if (fields !== null) rest.pop();
  const isCaller = (column = "") => /^\S+\.go:\d+$/.test(column);
  const logger = rest.length > 1 && !isCaller(rest[0]) ? rest.shift() : undefined;
  const caller = rest.length > 1 && isCaller(rest[0]) ? rest.shift() : undefined;
  return entryOf(level, rest.join("\t"), { logger, caller, ...fields });
}

/** Parses an hclog line, such as `2026-01-01T00:00:01.000Z [WARN]  raft: message: key=value`. */
function fromHclog(text: string): LogEntry | null {
  const [, name = "", logger, rest = ""] =
    /^\d{4}-\S+ \[([A-Z]+)\] +(?:([\w.-]+): (?![^\s=]+=))?(.*)$/s.exec(text) ?? [];
  const level = levelOf(name);
  return level === null ? null : withTrailingPairs(level, rest, /: (?=[^\s="]+=)/, { logger });
}

/**
 * Parses a line of Go's `log` package, such as `2026/01/01 00:00:01 message`. slog's default handler and etcd's Raft
 * put a level before the message.
 */
function fromLog(text: string): LogEntry | null {
  const rest = /^[a-z]*\d{4}\/\d\d\/\d\d \d\d:\d\d:[\d.]+ (.*)$/s.exec(text)?.[1];
  if (rest === undefined) return null;
  const [, name = "", message = ""] = /^\[?([A-Z]+(?:[+-]\d+)?)[\]:]? +(.*)$/s.exec(rest) ?? [];
  const level = levelOf(name);
  return level === null ? entryOf("info", rest, {}) : withTrailingPairs(level, message, / (?=[^\s="]+=)/);
}

/** Parses a line in logrus's coloured format, such as `WARN[0001] message    key=value`. */
function fromLogrus(text: string): LogEntry | null {
  const [, name = "", rest = ""] = /^([A-Z]{4,7}) *\[\d[^\]]*\] (.*)$/s.exec(text) ?? [];
  const level = levelOf(name);
  return level === null ? null : withTrailingPairs(level, rest, / (?=[^\s="]+=)/);
}

/** Parses a line of slog's text handler or of logrus, such as `time=… level=INFO msg="message" key=value`. */
function fromPairs(text: string): LogEntry | null {
  const pairs = /^(time|ts|level)=/.test(text) ? parsePairs(text) : null;
  return pairs === null ? null : fromFields(pairs);
}

function fromFields({ level: name, msg, ...fields }: Fields): LogEntry | null {
  const level = typeof name === "string" ? levelOf(name) : null;
  return level === null || typeof msg !== "string" ? null : entryOf(level, msg, fields);
}

function withTrailingPairs(level: LogLevel, text: string, separator: RegExp, fields: Fields = {}): LogEntry {
  const found = separator.exec(text);
  const pairs = found === null ? null : parsePairs(text.slice(found.index + found[0].length));
  return entryOf(level, (pairs === null ? text : text.slice(0, found!.index)).trimEnd(), { ...fields, ...pairs });
}

function entryOf(level: LogLevel, message: string, all: Fields): LogEntry {
  const errorKey = ["error", "err"].find((key) => (all[key] ?? null) !== null);
  const isKept = ([key, value]: [string, unknown]) =>
    value !== undefined && key !== errorKey && !TIME_KEYS.includes(key);
  return {
    level,
    message,
    error: errorKey === undefined ? null : textOfValue(all[errorKey]),
    fields: Object.fromEntries(Object.entries(all).filter(isKept)),
  };
}

/** Returns a string unchanged, and any other value as JSON. */
export function textOfValue(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

function levelOf(name: string): LogLevel | null {
  return LEVELS.find(([pattern]) => pattern.test(name))?.[1] ?? null;
}

/** Parses a JSON object. Returns null if the text is not one. */
export function jsonObject(text: string): Fields | null {
  const value = text.startsWith("{") ? parseJson(text) : null;
  return isObject(value) ? value : null;
}
