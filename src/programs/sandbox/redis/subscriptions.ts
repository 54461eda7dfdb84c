import { matchesGlob } from "./call.ts";
import type { Client } from "./client.ts";
import { unknownSubcommand } from "./gaps.ts";
import type { Redis } from "./redis.ts";
import { encodeReply, type Reply } from "./reply.ts";
import type { ServerCommand } from "./serving.ts";

/**
 * Sends a pub/sub message to a client. Protocol version 3 (RESP3) marks it as a push, because it answers no request.
 */
function push(client: Client, message: readonly Reply[]): void {
  const text = encodeReply(message, client.version);
  client.send(client.version === 3 ? `>${text.slice(1)}` : text);
}

const count = ({ channels, patterns }: Client) => channels.size + patterns.size;

function subscribe(kind: string, setOf: (client: Client) => Set<string>): ServerCommand {
  return [
    -1,
    (_redis, client, names) => {
      for (const name of names) {
        setOf(client).add(name);
        push(client, [kind, name, count(client)]);
      }
      return undefined;
    },
  ];
}

function unsubscribe(kind: string, setOf: (client: Client) => Set<string>): ServerCommand {
  return [
    -0,
    (_redis, client, names) => {
      const given = names.length > 0 ? names : [...setOf(client)];
      if (given.length === 0) push(client, [kind, null, count(client)]);
      for (const name of given) {
        setOf(client).delete(name);
        push(client, [kind, name, count(client)]);
      }
      return undefined;
    },
  ];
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

function about(redis: Redis, [action = "", ...names]: readonly string[]): Reply {
  const clients = [...redis.clients];
  const all = [...new Set(clients.flatMap(({ channels }) => [...channels]))];
  if (/^channels$/i.test(action)) return names[0] === undefined ? all : all.filter(matchesGlob(names[0]));
  if (/^numsub$/i.test(action))
    return names.flatMap((name) => [name, clients.filter(({ channels }) => channels.has(name)).length]);
  if (/^numpat$/i.test(action)) return new Set(clients.flatMap(({ patterns }) => [...patterns])).size;
  throw unknownSubcommand("PUBSUB", action);
}

export const PUBSUB_COMMANDS: Readonly<Record<string, ServerCommand>> = {
  SUBSCRIBE: subscribe("subscribe", ({ channels }) => channels),
  PSUBSCRIBE: subscribe("psubscribe", ({ patterns }) => patterns),
  UNSUBSCRIBE: unsubscribe("unsubscribe", ({ channels }) => channels),
  PUNSUBSCRIBE: unsubscribe("punsubscribe", ({ patterns }) => patterns),
  PUBLISH: [2, (redis, _client, [channel, message]) => publish(redis, channel!, message!)],
  PUBSUB: [-1, (redis, _client, args) => about(redis, args)],
};
