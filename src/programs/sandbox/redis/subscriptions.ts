import { type Commands, matchesGlob } from "./call.ts";
import type { Client } from "./client.ts";
import { unknownSubcommand } from "./gaps.ts";
import type { Redis, ServerCall } from "./redis.ts";
import { encodeReply, type Reply } from "./reply.ts";

/**
 * Sends a pub/sub message to a client. Protocol version 3 (RESP3) marks it as a push, because it answers no request.
 */
function push(client: Client, message: readonly Reply[]): void {
  const text = encodeReply(message, client.version);
  client.send(client.version === 3 ? `>${text.slice(1)}` : text);
}

const count = ({ channels, patterns }: Client) => channels.size + patterns.size;

function subscribe({ client, args }: ServerCall, kind: string, names: Set<string>): undefined {
  for (const name of args) {
    names.add(name);
    push(client, [kind, name, count(client)]);
  }
}

function unsubscribe({ client, args }: ServerCall, kind: string, names: Set<string>): undefined {
  const given = args.length > 0 ? args : [...names];
  if (given.length === 0) push(client, [kind, null, count(client)]);
  for (const name of given) {
    names.delete(name);
    push(client, [kind, name, count(client)]);
  }
}

function publish(redis: Redis, channel: string, message: string): number {
  let heard = 0;
  for (const client of redis.clients) {
    if (client.channels.has(channel)) {
      push(client, ["message", channel, message]);
      heard++;
    }
    for (const pattern of client.patterns) {
      if (!matchesGlob(pattern)(channel)) continue;
      push(client, ["pmessage", pattern, channel, message]);
      heard++;
    }
  }
  return heard;
}

function about({ redis, args: [action = "", ...names] }: ServerCall): Reply {
  const clients = [...redis.clients];
  const all = [...new Set(clients.flatMap(({ channels }) => [...channels]))];
  if (/^channels$/i.test(action)) return names[0] === undefined ? all : all.filter(matchesGlob(names[0]));
  if (/^numsub$/i.test(action))
    return names.flatMap((name) => [name, clients.filter(({ channels }) => channels.has(name)).length]);
  if (/^numpat$/i.test(action)) return new Set(clients.flatMap(({ patterns }) => [...patterns])).size;
  throw unknownSubcommand("PUBSUB", action);
}

export const PUBSUB_COMMANDS: Commands<ServerCall> = {
  SUBSCRIBE: [-1, (call) => subscribe(call, "subscribe", call.client.channels)],
  PSUBSCRIBE: [-1, (call) => subscribe(call, "psubscribe", call.client.patterns)],
  UNSUBSCRIBE: [-0, (call) => unsubscribe(call, "unsubscribe", call.client.channels)],
  PUNSUBSCRIBE: [-0, (call) => unsubscribe(call, "punsubscribe", call.client.patterns)],
  PUBLISH: [2, ({ redis, args: [channel, message] }) => publish(redis, channel!, message!)],
  PUBSUB: [-1, about],
};
