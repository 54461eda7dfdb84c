/** The small Raft as a Node program. It reads and writes its file asynchronously, so its memory is ahead of its disk. */
import { createSocket } from "node:dgram";
import { open, readFile } from "node:fs/promises";
import type { Input, Step } from "../../../../models/kernel/index.ts";
import { type Bug, type SmallRaft, smallRaft } from "./small-raft.ts";

const FILE = "/tmp/raft.jsonl";
const { HOSTNAME: id = "", PEERS = "", BUG } = process.env;
const config = { id, peers: PEERS.split(",").filter((peer) => peer !== id), bug: BUG as Bug | undefined };
const clock = { now: 0, wall: 0 };

/** It shows term 0 and an empty log until it has read its file. */
export const node: { state: SmallRaft["state"] } = {
  state: smallRaft.boot(smallRaft.disk.empty, config, { ...clock, hostBoots: 1 }).state,
};

const socket = createSocket("udp4");
let timer: NodeJS.Timeout | undefined;
const file = open(FILE, "a");
let queue = recover();

async function recover(): Promise<void> {
  await file;
  const directory = await open("/tmp", "r");
  await directory.sync();
  const records = (await readFile(FILE, "utf8")).split("\n").filter((line) => line.endsWith("."));
  const stored = records.length === 0 ? smallRaft.disk.empty : JSON.parse(records.at(-1)!.slice(0, -1));
  await (await file).sync();
  await carryOut(smallRaft.boot(stored, config, { ...clock, hostBoots: 1 }));
}

async function carryOut({ state, effects }: Step<SmallRaft>): Promise<void> {
  node.state = state;
  for (const effect of effects)
    if (effect.kind === "persist") {
      await (await file).write(`\n${JSON.stringify(effect.record)}.`);
      await (await file).sync();
    } else if (effect.kind === "send") socket.send(JSON.stringify([id, effect.message]), 4000, effect.to);
    else if (effect.kind === "setTimer") {
      clearTimeout(timer);
      const ms = (effect.minUs + Math.random() * (effect.maxUs - effect.minUs)) / 1000;
      timer = setTimeout(() => take({ kind: "timer", name: effect.name, ...clock }), ms);
    }
}

function take(input: Input<SmallRaft>): void {
  queue = queue.then(() => carryOut(smallRaft.step(node.state, input)));
}

socket.bind(4000).on("message", (text) => {
  const [from, message] = JSON.parse(String(text));
  take({ kind: "receive", from, message, ...clock });
});
// The log of a leader never stops growing.
setInterval(() => take({ kind: "request", id: "", body: { n: Math.random() }, ...clock }), 700);
