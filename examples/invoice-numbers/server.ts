import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

// Each invoice gets the next number, under a lock that expires. A process that is held up longer than the lock lasts
// goes on as if it still had it: nothing tells Redis that its last write comes too late.

const redis = new Redis(6379, "cache");
redis.on("error", ({ message }) => console.log(`lost the connection: ${message}`));
const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end";
export const numbers: number[] = [];

/** Stands for whatever takes a while. */
const print = (_number: number) => sleep(200);

async function nextNumber(): Promise<number> {
  const owner = randomUUID();
  while ((await redis.set("lock", owner, "PX", 500, "NX")) === null) await sleep(50);
  const number = Number(await redis.get("last")) + 1;
  await print(number);
  await redis.set("last", number);
  await redis.eval(RELEASE, 1, "lock", owner);
  return number;
}

createServer(async (_request, response) => {
  const number = await nextNumber();
  numbers.push(number);
  response.end(String(number));
}).listen(8080);
