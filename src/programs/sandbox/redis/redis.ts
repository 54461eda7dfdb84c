// The core of the simulated Redis: executes clients' commands, including transactions, blocking commands, subscriptions
// and scripts. It does not deal with sockets or the disk.
import { BlockedCommand, type Command, type CommandCall, type Commands } from "./call.ts";
import { Client } from "./client.ts";
import { GROUP_COMMANDS } from "./commands/groups.ts";
import { HASH_COMMANDS } from "./commands/hashes.ts";
import { KEY_COMMANDS } from "./commands/keys.ts";
import { LIST_COMMANDS } from "./commands/lists.ts";
import { SET_COMMANDS } from "./commands/sets.ts";
import { SORTED_SET_COMMANDS } from "./commands/sorted-sets.ts";
import { STREAM_COMMANDS } from "./commands/streams.ts";
import { STRING_COMMANDS } from "./commands/strings.ts";
import { gapOf, Unsupported } from "./gaps.ts";
import { ErrorReply, encodeReply, NULL_ARRAY, type Reply, Status } from "./reply.ts";
import { type Lua, SCRIPT_COMMANDS, ScriptCache } from "./scripts.ts";
import { SERVER_COMMANDS } from "./serving.ts";
import { initialSettings } from "./settings.ts";
import { Keyspace } from "./store.ts";
import { PUBSUB_COMMANDS } from "./subscriptions.ts";

const COMMANDS: ReadonlyMap<string, Command<ServerCall>> = new Map(
  [
    STRING_COMMANDS,
    KEY_COMMANDS,
    HASH_COMMANDS,
    LIST_COMMANDS,
    SET_COMMANDS,
    SORTED_SET_COMMANDS,
    STREAM_COMMANDS,
    GROUP_COMMANDS,
    SERVER_COMMANDS,
    PUBSUB_COMMANDS,
    SCRIPT_COMMANDS,
  ].flatMap((commands: Commands<ServerCall>) => Object.entries(commands)),
);
/** Matches the commands that a subscribed client may send in protocol version 2 (RESP2). */
const WHILE_SUBSCRIBED = /^(P?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;
const DATABASES = 16;

/** The services that the simulated process provides to its Redis. */
export interface RedisHost {
  now(): number;
  random(): number;
  /** Calls a function after some milliseconds. */
  later(ms: number, fn: () => void): unknown;
  /** Persists a batch of commands that changed data. Called before the client gets its reply. */
  keep(work: CommandBatch): void;
  readonly lua: Lua | null;
  readonly hasPartialScans: boolean;
  /**
   * The Redis setting `appendfsync`, which says when persisted commands are synced to disk: `always` or `everysec`.
   * Undefined if nothing is persisted.
   */
  readonly appendfsync?: string | undefined;
  /** Called when a client uses a command or option that a real Redis has and this one lacks. */
  reportGap(name: string): void;
  /**
   * Reports a duration that clients rely on, such as the expiry of a lock, so that the simulator can generate faults
   * that outlast it.
   */
  reportDuration?(ms: number, what: string): void;
}

/** Commands that are persisted and replayed as one unit, with everything that their outcome depends on. */
export interface CommandBatch {
  readonly database: number;
  readonly commands: readonly (readonly string[])[];
  readonly now: number;
  readonly seed: number;
}

/** The call of a command that concerns the connection or the whole server. */
export interface ServerCall extends CommandCall {
  readonly redis: Redis;
  readonly client: Client;
}

interface Blocked {
  readonly client: Client;
  readonly database: number;
  readonly waiting: BlockedCommand;
  readonly command: readonly string[];
}

export class Redis {
  readonly surroundings: RedisHost;
  readonly clients = new Set<Client>();
  readonly scripts = new ScriptCache();
  readonly settings: Map<string, string>;
  readonly stores: readonly Keyspace[];
  /** The wall-clock time in milliseconds at which the current command began. */
  now = 0;
  /** The state of the random number generator for the current command. */
  #seed = 0;
  #changes = 0;
  /** The keys that the current command has changed, each together with its database number. */
  readonly #touched = new Set<string>();
  readonly #blocked: Blocked[] = [];

  constructor(surroundings: RedisHost) {
    this.surroundings = surroundings;
    this.settings = initialSettings(surroundings.appendfsync);
    this.stores = Array.from({ length: DATABASES }, (_, database) => {
      const changed = (key: string) => {
        this.#changes++;
        const place = `${database} ${key}`;
        this.#touched.add(place);
        for (const client of this.clients) if (client.watched.has(place)) client.hasSeenChange = true;
      };
      return new Keyspace(
        () => this.now,
        changed,
        (ms) => surroundings.reportDuration?.(ms, "an expiry in Redis"),
      );
    });
  }

  /** Carries out a command of a client, and sends the answer. */
  take(client: Client, command: readonly string[]): void {
    if (command.length === 0) return;
    this.now = Math.floor(this.surroundings.now());
    const seed = Math.floor(this.surroundings.random() * 2 ** 31);
    this.#seed = seed;
    const { database } = client;
    const before = this.#changes;
    const reply = this.#reply(client, command);
    if (this.#changes > before) this.#keep(database, client.executed ?? [command], seed);
    client.executed = null;
    if (reply instanceof BlockedCommand) this.#block(client, command, reply);
    else if (reply !== undefined) client.send(encodeReply(reply, client.version));
    this.#settle();
  }

  #keep(database: number, commands: readonly (readonly string[])[], seed: number): void {
    const whole = commands.map((command) => this.scripts.whole(command));
    this.surroundings.keep({ database, commands: whole, now: this.now, seed });
  }

  /** Returns a random number in [0, 1). A replay of the command gets the same numbers. */
  readonly random = (): number => {
    this.#seed = (Math.imul(this.#seed, 1_103_515_245) + 12_345) & 0x7fffffff;
    return this.#seed / 2 ** 31;
  };

  /** Executes a client's command and returns its reply. Returns undefined if the reply has already been sent. */
  #reply(client: Client, command: readonly string[]): Reply | BlockedCommand | undefined {
    const name = command[0]!.toUpperCase();
    try {
      const run = implementationOf(command);
      if (client.version === 2 && client.isSubscribed && !WHILE_SUBSCRIBED.test(name))
        throw new ErrorReply(
          `ERR Can't execute '${command[0]!.toLowerCase()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
        );
      if (client.queue !== null && !/^(MULTI|EXEC|DISCARD|WATCH|QUIT|RESET)$/.test(name)) {
        client.queue.push(command);
        return new Status("QUEUED");
      }
      return this.#execute(run, client, command);
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      if (client.queue !== null && !/^(MULTI|WATCH|EXEC)$/.test(name)) client.isSpoiled = true;
      return this.#refuse(command, error);
    }
  }

  #refuse(command: readonly string[], error: ErrorReply): ErrorReply {
    const gap = gapOf(command, error);
    if (gap !== null) this.surroundings.reportGap(gap);
    return error;
  }

  #execute(
    run: Command<ServerCall>[1],
    client: Client,
    command: readonly string[],
  ): Reply | BlockedCommand | undefined {
    const redis = this;
    const call: ServerCall = {
      args: command.slice(1),
      redis,
      client,
      store: this.stores[client.database]!,
      // A command that has waited goes on at a later time.
      get now() {
        return redis.now;
      },
      random: this.random,
      hasPartialScans: this.surroundings.hasPartialScans,
      onIdleTime: (ms) => this.surroundings.reportDuration?.(ms, "an idle time in Redis"),
    };
    const reply = run(call);
    if (!(reply instanceof BlockedCommand)) return reply;
    return reply.attempt() ?? reply;
  }

  /** Executes a command inside a transaction or script, where a blocking command returns at once instead of waiting. */
  runNow(client: Client, command: readonly string[]): Reply {
    try {
      const reply = this.#execute(implementationOf(command), client, command);
      return reply instanceof BlockedCommand ? reply.otherwise : (reply ?? NULL_ARRAY);
    } catch (error) {
      if (error instanceof ErrorReply) return this.#refuse(command, error);
      throw error;
    }
  }

  /** Replays a batch of commands that was persisted before a restart. */
  replay({ database, commands, now, seed }: CommandBatch): void {
    const client = new Client(0, () => {});
    client.database = database;
    this.now = now;
    this.#seed = seed;
    for (const command of commands) this.runNow(client, command);
    this.#touched.clear();
  }

  leave(client: Client): void {
    this.clients.delete(client);
    const at = this.#blocked.findIndex((one) => one.client === client);
    if (at !== -1) this.#blocked.splice(at, 1);
  }

  // ---- Clients that wait for keys, and those that watch them

  #block(client: Client, command: readonly string[], waiting: BlockedCommand): void {
    const blocked = { client, database: client.database, waiting, command };
    this.#blocked.push(blocked);
    client.isBlocked = true;
    if (waiting.timeoutMs === 0) return;
    this.surroundings.later(waiting.timeoutMs, () => {
      if (!this.#blocked.includes(blocked)) return;
      this.#answer(blocked, waiting.otherwise);
      client.proceed();
    });
  }

  #answer(blocked: Blocked, reply: Reply): void {
    const { client } = blocked;
    this.#blocked.splice(this.#blocked.indexOf(blocked), 1);
    client.send(encodeReply(reply, client.version));
    client.isBlocked = false;
  }

  /**
   * Serves the blocked clients whose keys have changed, the longest waiting first. Repeats until nothing changes,
   * because serving one client may change a key that another waits for.
   */
  #settle(): void {
    const served: Client[] = [];
    while (this.#touched.size > 0) {
      const touched = new Set(this.#touched);
      this.#touched.clear();
      for (const blocked of [...this.#blocked]) {
        const { database, waiting, command } = blocked;
        if (!waiting.keys.some((key) => touched.has(`${database} ${key}`))) continue;
        const before = this.#changes;
        const reply = this.#attempt(waiting);
        if (reply === null) continue;
        if (this.#changes > before) this.#keep(database, [command], this.#seed);
        this.#answer(blocked, reply);
        served.push(blocked.client);
      }
    }
    for (const client of served) client.proceed();
  }

  #attempt(waiting: BlockedCommand): Reply {
    try {
      return waiting.attempt();
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      // If the key has become one of another kind, the client goes on waiting.
      return error.message.startsWith("WRONGTYPE") ? null : error;
    }
  }
}

/** Looks a command up. Throws an error reply if it is unknown, or has the wrong number of arguments. */
function implementationOf(command: readonly string[]): Command<ServerCall>[1] {
  const name = command[0]!.toUpperCase();
  const [arity, run] = COMMANDS.get(name) ?? [];
  if (arity === undefined) {
    const args = command.slice(1).map((arg) => `'${arg.slice(0, 128)}' `);
    const more = args.length === 0 ? "" : `, with args beginning with: ${args.join("").slice(0, 128)}`;
    // An unknown command counts as unsupported, because a later Redis or a module may have it.
    throw new Unsupported(name, `ERR unknown command '${command[0]!.slice(0, 128)}'${more}`);
  }
  const count = command.length - 1;
  if (arity >= 0 && !Object.is(arity, -0) ? count !== arity : count < -arity)
    throw new ErrorReply(`ERR wrong number of arguments for '${command[0]!.toLowerCase()}' command`);
  return run!;
}
