import type { Redis } from "ioredis";
import { UsageError } from "../exit.ts";
import { unlessAborted } from "../interrupt.ts";

/** The start of all keys in Redis. */
export const PREFIX = "seatrial";

/** A queue that was reached. */
export interface Connection {
  readonly redis: Redis;
  readonly bullmq: typeof import("bullmq");
  /** The address without its password. */
  readonly shown: string;
}

const EXPECTED = "expected the address of a Redis, such as redis://queue:6379";

/**
 * The address without name and password of the user, for messages and commands.
 *
 * @throws UsageError that does not repeat the text, which may have a password
 */
export function shownAddress(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : null;
  if (url === null || !/^rediss?:$/.test(url.protocol) || url.hostname === "") throw new UsageError(EXPECTED);
  const user = url.username + url.password === "" ? "" : "***@";
  return `${url.protocol}//${user}${url.host}${url.pathname === "/" ? "" : url.pathname}`;
}

/**
 * Connects to the Redis at an address. A connection that is lost later comes back by itself, and commands wait for it.
 *
 * @param say tells people when that happens
 * @throws UsageError when a package is missing, or Redis does not answer
 */
export async function connect(address: string, say: (line: string) => void): Promise<Connection> {
  const shown = shownAddress(address);
  const { Client, bullmq } = await installed();
  const redis = new Client(address, {
    maxRetriesPerRequest: null,
    lazyConnect: true,
    retryStrategy: (times) => Math.min(100 * times, 2000),
  });
  let problem = "";
  redis.on("error", (error: NodeJS.ErrnoException) => {
    problem = error.message || (error.code ?? "");
  });
  try {
    await redis.connect();
    await redis.ping();
  } catch (error) {
    redis.disconnect();
    throw new UsageError(`${shown}: cannot be used as a queue: ${problem || (error as Error).message}`);
  }
  let isAway = false;
  redis.on("reconnecting", () => {
    if (!isAway) say(`! ${shown} does not answer (${problem || "it closed the connection"}). Waiting for it.`);
    isAway = true;
  });
  redis.on("ready", () => {
    if (isAway) say(`${shown} is back.`);
    isAway = false;
  });
  return { redis, bullmq, shown };
}

/** Waits for something that needs Redis, but only while Redis is there. For tidying up, which must not keep a process alive. */
export async function unlessAway(redis: Redis, work: Promise<unknown>): Promise<void> {
  const away = new AbortController();
  const onClose = () => away.abort();
  if (redis.status !== "ready") away.abort();
  redis.on("close", onClose);
  try {
    await unlessAborted(work, away.signal);
  } finally {
    redis.off("close", onClose);
  }
}

async function installed(): Promise<{ readonly Client: typeof Redis; readonly bullmq: typeof import("bullmq") }> {
  try {
    return { Client: (await import("ioredis")).Redis, bullmq: await import("bullmq") };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
    throw new UsageError("A queue needs the packages bullmq and ioredis: npm install --save-dev bullmq ioredis");
  }
}
