import { createHash } from "node:crypto";
import { parseInteger } from "./call.ts";
import type { Client } from "./client.ts";
import type { Redis } from "./redis.ts";
import { ErrorReply, OK, type Reply } from "./reply.ts";
import type { ServerCommand } from "./serving.ts";

/** Runs scripts: see `lua.ts`. */
export interface Lua {
  /** @param call carries out a command */
  run(script: Script, call: (command: readonly string[]) => Reply): Reply;
}

export interface Script {
  readonly text: string;
  readonly sha: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/** The scripts that clients have sent, by their SHA-1. */
export class ScriptCache {
  readonly #texts = new Map<string, string>();

  load(text: string): string {
    const sha = createHash("sha1").update(text, "latin1").digest("hex");
    this.#texts.set(sha, text);
    return sha;
  }

  find(sha: string): string | undefined {
    return this.#texts.get(sha.toLowerCase());
  }

  clear(): void {
    this.#texts.clear();
  }

  /** The same command, without a need for a script that was sent earlier. */
  whole(command: readonly string[]): readonly string[] {
    const [name, sha, ...rest] = command as [string, string, ...string[]];
    return /^evalsha/i.test(name) ? ["EVAL", this.find(sha)!, ...rest] : command;
  }
}

function run(redis: Redis, client: Client, text: string, given: readonly string[]): Reply {
  const { lua } = redis.surroundings;
  if (lua === null)
    throw new ErrorReply("ERR scripts need a package that is not installed: npm install --save-dev fengari");
  const count = parseInteger(given[0]);
  if (count > given.length - 1) throw new ErrorReply("ERR Number of keys can't be greater than number of args");
  if (count < 0) throw new ErrorReply("ERR Number of keys can't be negative");
  const script = { text, sha: redis.scripts.load(text), keys: given.slice(1, 1 + count), args: given.slice(1 + count) };
  const { database } = client;
  try {
    return lua.run(script, (command) => {
      if (/^(P?(UN)?SUBSCRIBE|MULTI|EXEC|WATCH|EVAL|EVALSHA|AUTH|HELLO)$/i.test(command[0] ?? ""))
        return new ErrorReply("ERR This Redis command is not allowed from script");
      return redis.runNow(client, command);
    });
  } finally {
    client.database = database;
  }
}

function runKnown(redis: Redis, client: Client, [sha, ...given]: readonly string[]): Reply {
  const text = redis.scripts.find(sha!);
  if (text === undefined) throw new ErrorReply("NOSCRIPT No matching script. Please use EVAL.");
  return run(redis, client, text, given);
}

export const SCRIPT_COMMANDS: Readonly<Record<string, ServerCommand>> = {
  EVAL: [-2, (redis, client, [text, ...given]) => run(redis, client, text!, given)],
  EVAL_RO: [-2, (redis, client, [text, ...given]) => run(redis, client, text!, given)],
  EVALSHA: [-2, runKnown],
  EVALSHA_RO: [-2, runKnown],
  SCRIPT: [
    -1,
    (redis, _client, [action, ...args]) => {
      switch (action!.toUpperCase()) {
        case "LOAD":
          return redis.scripts.load(args[0] ?? "");
        case "EXISTS":
          return args.map((sha) => Number(redis.scripts.find(sha) !== undefined));
        case "FLUSH":
          redis.scripts.clear();
          return OK;
        default:
          throw new ErrorReply(`ERR unknown subcommand '${action}'. Try SCRIPT HELP.`);
      }
    },
  ],
};
