import type { Redis } from "ioredis";
import { printable } from "../../engine/narration/text.ts";
import { unlessAborted } from "../abort.ts";
import { UsageError } from "../loader/usage-error.ts";

/** The start of all keys in Redis. */
export const KEY_PREFIX = "seatrial";

export interface QueueConnection {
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
export function redactAddress(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : null;
  if (url === null || !/^rediss?:$/.test(url.protocol) || url.hostname === "") throw new UsageError(EXPECTED);
  if (!/^\/?\d*$/.test(url.pathname)) throw new UsageError(`${EXPECTED}/0: a database is a number`);
  const user = url.username + url.password === "" ? "" : "***@";
  return `${url.protocol}//${user}${url.host}${url.pathname === "/" ? "" : url.pathname}`;
}

/**
 * Connects to the Redis at an address. A connection that is lost later comes back by itself, and commands wait for it.
 *
 * @param say tells people when that happens
 * @throws UsageError when a package is missing, or Redis does not answer
 */
export async function connectQueue(address: string, say: (line: string) => void): Promise<QueueConnection> {
  const shown = redactAddress(address);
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
    // If there is no such database, ioredis goes on with database 0.
    if (redis.options.db) await redis.select(redis.options.db);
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

/** Why Redis has refused a command, and what helps; null if the error is not an answer of Redis. */
export function describeRefusal(error: unknown): string | null {
  if (!(error instanceof Error) || error.name !== "ReplyError") return null;
  const answer = printable(error.message.replace(/ script: .*/s, "").replace(/\.$/, ""));
  if (/\bOOM\b/.test(answer)) return `it is full (${answer}): raise its maxmemory, or delete keys`;
  if (!/\bNOPERM\b/.test(answer)) return `it has refused a command (${answer})`;
  return `its user lacks a permission (${answer}): ACL SETUSER NAME '~${KEY_PREFIX}:*' '&${KEY_PREFIX}:*' +@all`;
}

/** For commands that a result does not depend on. Throws the error unless it is an answer of Redis. */
export function ignoreRefusal(error: unknown): null {
  if (describeRefusal(error) === null) throw error;
  return null;
}

/** An answer of Redis becomes a UsageError. Every other error stays as it is. */
export function toUsageError(error: unknown, shown: string): unknown {
  const refusal = describeRefusal(error);
  return refusal === null ? error : new UsageError(`${shown}: cannot be used as a queue: ${refusal}`);
}

/** Waits for work only while Redis is there. For cleaning up, which must not keep a process alive. */
export async function unlessDisconnected(redis: Redis, work: Promise<unknown>): Promise<void> {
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
