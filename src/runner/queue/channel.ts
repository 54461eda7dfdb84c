import type { Redis } from "ioredis";
import { KEY_PREFIX } from "./connection.ts";
import type { WorkerRequirements } from "./requirements.ts";

/** A message between commands and workers. It may get lost: the work itself is in the queue. */
export type Message =
  /** A campaign looks for workers. Said every second. */
  | { readonly kind: "call"; readonly campaign: string; readonly needs: WorkerRequirements }
  /** A campaign has all of its runs, or gives up. */
  | { readonly kind: "over"; readonly campaign: string }
  /** A worker runs simulations of a campaign. The answer to its calls. */
  | { readonly kind: "here"; readonly campaign: string; readonly worker: string; readonly threads: number }
  /** A worker cannot take part in a campaign. */
  | { readonly kind: "refusal"; readonly campaign: string; readonly worker: string; readonly why: string };

/** Carries messages between everybody who uses a queue. */
export class Channel {
  readonly #redis: Redis;
  readonly #subscriber: Redis;
  readonly #name: string;
  readonly #listeners = new Set<(message: Message) => void>();

  private constructor(redis: Redis) {
    this.#redis = redis;
    this.#subscriber = redis.duplicate({ lazyConnect: false });
    // Channels are the same for all databases of a Redis.
    this.#name = `${KEY_PREFIX}:${redis.options.db ?? 0}`;
    // The other connection tells people about it.
    this.#subscriber.on("error", () => {});
    this.#subscriber.on("message", (_, text) => {
      const message = JSON.parse(text) as Message;
      for (const listener of this.#listeners) listener(message);
    });
  }

  /** @throws ReplyError when the user of Redis may not subscribe or publish */
  static async open(redis: Redis): Promise<Channel> {
    const channel = new Channel(redis);
    try {
      await channel.#subscriber.subscribe(channel.#name);
      // Later messages are sent without waiting for the answer. This one concerns nobody.
      await redis.publish(channel.#name, JSON.stringify({ kind: "over", campaign: "" } satisfies Message));
      return channel;
    } catch (error) {
      channel.close();
      throw error;
    }
  }

  /** Says something to all others, unless Redis is away. */
  say(message: Message): void {
    if (this.#redis.status === "ready") this.#redis.publish(this.#name, JSON.stringify(message)).catch(() => {});
  }

  /** @returns ends the listening */
  listen(listener: (message: Message) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    this.#subscriber.disconnect();
  }
}
