// Commands on the connection and the server, and transactions.
import { BlockedCommand, type Commands, parseInteger, replyingOk } from "./call.ts";
import type { Client } from "./client.ts";
import { flush } from "./commands/keys.ts";
import { unknownSubcommand } from "./gaps.ts";
import type { ServerCall } from "./redis.ts";
import { ErrorReply, MapReply, NULL_ARRAY, OK, type Reply, Status } from "./reply.ts";
import { configure } from "./settings.ts";
import { VERSION } from "./version.ts";

function hello({ client, args }: ServerCall): Reply {
  if (args.length > 0) {
    if (!/^[23]$/.test(args[0]!)) throw new ErrorReply("NOPROTO unsupported protocol version");
    client.version = Number(args[0]) as 2 | 3;
  }
  const name = args.findIndex((one) => one.toUpperCase() === "SETNAME");
  if (name !== -1) client.name = args[name + 1] ?? "";
  return new MapReply([
    ["server", "redis"],
    ["version", VERSION],
    ["proto", client.version],
    ["id", client.id],
    ["mode", "standalone"],
    ["role", "master"],
    ["modules", []],
  ]);
}

function execute({ redis, client }: ServerCall): Reply {
  const { queue, isSpoiled } = client;
  if (queue === null) throw new ErrorReply("ERR EXEC without MULTI");
  // A watched key may have expired since.
  for (const key of client.watched) redis.stores[Number(key.split(" ", 1)[0])]!.find(key.slice(key.indexOf(" ") + 1));
  const { hasSeenChange } = client;
  client.endTransaction();
  if (isSpoiled) throw new ErrorReply("EXECABORT Transaction discarded because of previous errors.");
  if (hasSeenChange) return NULL_ARRAY;
  client.executed = queue;
  return queue.map((command) => redis.runNow(client, command));
}

function aboutClient({ redis, client, args: [action = "", value = ""] }: ServerCall): Reply {
  const line = ({ id, name, database }: Client) => `id=${id} name=${name} db=${database}`;
  switch (action.toUpperCase()) {
    case "ID":
      return client.id;
    case "GETNAME":
      return client.name === "" ? null : client.name;
    case "SETNAME":
      client.name = value;
      return OK;
    case "INFO":
      return `${line(client)}\n`;
    case "LIST":
      return [...redis.clients].map((one) => `${line(one)}\n`).join("");
    case "SETINFO":
    case "NO-EVICT":
    case "NO-TOUCH":
      return OK;
    // Clients try this on every connection. Only Redis Enterprise has it.
    case "MAINT_NOTIFICATIONS":
      throw new ErrorReply(`ERR unknown subcommand '${action}'. Try CLIENT HELP.`);
    default:
      throw unknownSubcommand("CLIENT", action);
  }
}

function info({ redis }: ServerCall): string {
  const databases = redis.stores.flatMap((store, i) => {
    const keys = store.keys();
    const expiring = keys.filter((key) => store.find(key)!.expiresAt !== null);
    return keys.length === 0 ? [] : [`db${i}:keys=${keys.length},expires=${expiring.length},avg_ttl=0`];
  });
  return [
    "# Server",
    `redis_version:${VERSION}`,
    "redis_mode:standalone",
    "",
    "# Persistence",
    "loading:0",
    "",
    "# Replication",
    "role:master",
    "connected_slaves:0",
    "",
    "# Memory",
    "maxmemory_policy:noeviction",
    "",
    "# Clients",
    `connected_clients:${redis.clients.size}`,
    "",
    "# Keyspace",
    ...databases,
    "",
  ].join("\r\n");
}

/** Implements WAIT. There are no replicas, so a client that asks for any blocks until its timeout. */
function waitForReplicas({ args: [replicas, timeout] }: ServerCall): Reply | BlockedCommand {
  const timeoutMs = parseInteger(timeout, "ERR timeout is not an integer or out of range");
  if (timeoutMs < 0) throw new ErrorReply("ERR timeout is negative");
  return parseInteger(replicas) <= 0 ? 0 : new BlockedCommand([], timeoutMs, () => null, 0);
}

export const SERVER_COMMANDS: Commands<ServerCall> = {
  PING: [
    -0,
    ({ client, args }) => {
      if (args.length > 1) throw new ErrorReply("ERR wrong number of arguments for 'ping' command");
      if (client.version === 2 && client.isSubscribed) return ["pong", args[0] ?? ""];
      return args[0] ?? new Status("PONG");
    },
  ],
  ECHO: [1, ({ args }) => args[0]!],
  AUTH: [-1, () => OK],
  HELLO: [-0, hello],
  SELECT: [
    1,
    ({ redis, client, args: [index] }) => {
      const database = parseInteger(index);
      if (redis.stores[database] === undefined) throw new ErrorReply("ERR DB index is out of range");
      client.database = database;
      return OK;
    },
  ],
  RESET: [
    0,
    ({ client }) => {
      client.endTransaction();
      client.channels.clear();
      client.patterns.clear();
      client.version = 2;
      client.database = 0;
      return new Status("RESET");
    },
  ],
  QUIT: [-0, () => OK],
  CLIENT: [-1, aboutClient],
  ROLE: [0, () => ["master", 0, []]],
  CONFIG: [-1, ({ redis, args }) => configure(redis.settings, args)],
  INFO: [-0, info],
  TIME: [0, ({ now }) => [String(Math.floor(now / 1000)), String((now % 1000) * 1000)]],
  WAIT: [2, waitForReplicas],
  FLUSHALL: [-0, ({ args, redis }) => flush(args, redis.stores)],
  MULTI: [
    0,
    ({ client }) => {
      if (client.queue !== null) throw new ErrorReply("ERR MULTI calls can not be nested");
      client.queue = [];
      return OK;
    },
  ],
  EXEC: [0, execute],
  DISCARD: [
    0,
    ({ client }) => {
      if (client.queue === null) throw new ErrorReply("ERR DISCARD without MULTI");
      client.endTransaction();
      return OK;
    },
  ],
  WATCH: [
    -1,
    ({ client, store, args: keys }) => {
      if (client.queue !== null) throw new ErrorReply("ERR WATCH inside MULTI is not allowed");
      for (const key of keys) {
        store.find(key);
        client.watched.add(`${client.database} ${key}`);
      }
      return OK;
    },
  ],
  UNWATCH: [0, replyingOk(({ client }) => client.forget())],
};
