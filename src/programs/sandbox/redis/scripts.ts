import { createHash } from "node:crypto";
import { type Commands, parseInteger } from "./call.ts";
import { LUA_GAP, Unsupported, unknownSubcommand } from "./gaps.ts";
import type { Redis, ServerCall } from "./redis.ts";
import { ErrorReply, OK, type Reply } from "./reply.ts";

/**
 * The interface of the Lua interpreter that runs the scripts which clients send to the simulated Redis. `lua.ts`
 * implements it.
 */
export interface Lua {
  /**
   * Runs a script, and returns its reply.
   *
   * @param call executes a Redis command on behalf of the script
   */
  run(script: Script, call: (command: readonly string[]) => Reply): Reply;
  /** Compiles a script. Returns the compile error, or null on success. */
  compile(script: Pick<Script, "text" | "sha">): ErrorReply | null;
}

export interface Script {
  readonly text: string;
  readonly sha: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** The seed for the script's `math.random`. */
  readonly seed: number;
  /** Called when the script uses a feature of Redis's Lua that this engine lacks. */
  readonly reportGap: (name: string) => void;
}

export const sha1Of = (text: string): string => createHash("sha1").update(text, "latin1").digest("hex");

/** The scripts that clients have sent, by their SHA-1. */
export class ScriptCache {
  readonly #texts = new Map<string, string>();

  load(text: string): string {
    const sha = sha1Of(text);
    this.#texts.set(sha, text);
    return sha;
  }

  find(sha: string): string | undefined {
    return this.#texts.get(sha.toLowerCase());
  }

  clear(): void {
    this.#texts.clear();
  }

  /**
   * Rewrites an EVALSHA command as an EVAL with the script's text, so that it does not depend on the cache. Other
   * commands are returned unchanged.
   */
  whole(command: readonly string[]): readonly string[] {
    const [name, sha, ...rest] = command as [string, string, ...string[]];
    const text = /^evalsha/i.test(name) ? this.find(sha) : undefined;
    return text === undefined ? command : [name.replace(/sha/i, ""), text, ...rest];
  }
}

const NOT_IN_SCRIPTS =
  /^(P?(UN)?SUBSCRIBE|MULTI|EXEC|DISCARD|(UN)?WATCH|EVAL(SHA)?(_RO)?|SCRIPT|AUTH|HELLO|CLIENT|CONFIG|QUIT|RESET|ROLE)$/i;
/** Matches the supported commands that Redis flags as `write` or `may_replicate`. */
const WRITES = new RegExp(
  `^(${[
    "[MH]?SET(NX)?|P?SETEX|SETRANGE|SETBIT|GET(SET|DEL|EX)|APPEND|(IN|DE)CR(BY)?|[HZ]INCRBY|H?INCRBYFLOAT|HMSET",
    "[HX]?DEL|UNLINK|RENAME(NX)?|COPY|P?EXPIRE(AT)?|PERSIST|FLUSH(DB|ALL)|PUBLISH",
    "[LR]PUSHX?|B?[LR]POP|B?[LZ]MPOP|B?RPOPLPUSH|B?LMOVE|L(SET|TRIM|INSERT)|[LSZ]REM|[SZX]ADD|S(POP|MOVE)",
    "[SZ][A-Z]+STORE|ZREMRANGEBY[A-Z]+|B?ZPOP(MIN|MAX)|X(TRIM|GROUP|READGROUP|ACK|(AUTO)?CLAIM)",
  ].join("|")})$`,
  "i",
);
const FLAGS = ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

/** The flags in a first line such as `#!lua flags=no-writes`; null: the script has no such line. */
function flagsOf(text: string): readonly string[] | null {
  if (!text.startsWith("#!")) return null;
  if (!text.includes("\n")) throw new ErrorReply("ERR Invalid script shebang");
  const [engine, ...options] = text.slice(0, text.indexOf("\n")).trim().split(/\s+/);
  if (engine !== "#!lua") throw new ErrorReply(`ERR Unexpected engine in script shebang: ${engine}`);
  return options.flatMap((option) => {
    if (!option.startsWith("flags=")) throw new ErrorReply(`ERR Unknown lua shebang option: ${option}`);
    const flags = option.slice("flags=".length).split(",").filter(Boolean);
    const unknown = flags.find((flag) => !FLAGS.includes(flag));
    if (unknown !== undefined) throw new ErrorReply(`ERR Unexpected flag in script shebang: ${unknown}`);
    return flags;
  });
}

function engineOf({ surroundings: { lua } }: Redis): Lua {
  if (lua === null) throw new Unsupported(LUA_GAP);
  return lua;
}

/**
 * Compiles a script, adds it to the script cache, and returns its SHA-1. Throws an error reply if it does not compile.
 */
function load(redis: Redis, text: string): string {
  flagsOf(text);
  const error = engineOf(redis).compile({ text, sha: sha1Of(text) });
  if (error) throw new ErrorReply(error.message);
  return redis.scripts.load(text);
}

/** Implements EVAL, EVALSHA and their read-only forms. */
function evaluate({ redis, client, args }: ServerCall, source: "text" | "sha", isReadOnly: boolean): Reply {
  const [named, keyCount, ...given] = args;
  const count = parseInteger(keyCount);
  if (count > given.length) throw new ErrorReply("ERR Number of keys can't be greater than number of args");
  if (count < 0) throw new ErrorReply("ERR Number of keys can't be negative");
  const sha = source === "text" ? load(redis, named!) : named!.toLowerCase();
  const text = redis.scripts.find(sha);
  if (text === undefined) throw new ErrorReply("NOSCRIPT No matching script. Please use EVAL.");
  const mayWrite = flagsOf(text)?.every((flag) => flag !== "no-writes");
  if (isReadOnly && mayWrite) throw new ErrorReply("ERR Can not execute a script with write flag using *_ro command.");
  const script: Script = {
    text,
    sha,
    keys: given.slice(0, count),
    args: given.slice(count),
    seed: redis.random() * 2 ** 31,
    reportGap: (name) => redis.surroundings.reportGap(name),
  };
  const { database } = client;
  try {
    return engineOf(redis).run(script, (command) => {
      if (NOT_IN_SCRIPTS.test(command[0]!)) return new ErrorReply("ERR This Redis command is not allowed from script");
      if ((isReadOnly || mayWrite === false) && WRITES.test(command[0]!))
        return new ErrorReply("ERR Write commands are not allowed from read-only scripts.");
      return redis.runNow(client, [...command]);
    });
  } finally {
    client.database = database;
  }
}

export const SCRIPT_COMMANDS: Commands<ServerCall> = {
  EVAL: [-2, (call) => evaluate(call, "text", false)],
  EVAL_RO: [-2, (call) => evaluate(call, "text", true)],
  EVALSHA: [-2, (call) => evaluate(call, "sha", false)],
  EVALSHA_RO: [-2, (call) => evaluate(call, "sha", true)],
  SCRIPT: [
    -1,
    ({ redis, args: [action, ...args] }) => {
      switch (action!.toUpperCase()) {
        case "LOAD":
          if (args.length !== 1) throw new ErrorReply("ERR wrong number of arguments for 'script|load' command");
          return load(redis, args[0]!);
        case "EXISTS":
          return args.map((sha) => Number(redis.scripts.find(sha) !== undefined));
        case "FLUSH":
          redis.scripts.clear();
          return OK;
        case "KILL":
          throw new ErrorReply("NOTBUSY No scripts in execution right now.");
        default:
          throw unknownSubcommand("SCRIPT", action!);
      }
    },
  ],
};
