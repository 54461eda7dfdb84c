// A node of an election, with a Raft library as it is published. It talks with the others over UDP.
import { createSocket } from "node:dgram";
import LifeRaft from "@markwylde/liferaft";

const { HOSTNAME, PEERS } = process.env;
const raft = new LifeRaft(HOSTNAME, { "election min": 150, "election max": 300, heartbeat: 50 });
raft.on("error", () => {});

const calls = new Map();
let serial = 0;
const socket = createSocket("udp4", (text) => {
  const { from, call, answerTo, packet } = JSON.parse(text);
  if (answerTo !== undefined) {
    calls.get(answerTo)?.(undefined, packet);
    calls.delete(answerTo);
    return;
  }
  raft.emit("data", packet, async (answer) => {
    const packet = await answer;
    if (packet) socket.send(JSON.stringify({ answerTo: call, packet }), 4000, from);
  });
});
socket.bind(4000);

for (const peer of PEERS.split(",").filter((name) => name !== HOSTNAME))
  raft.join(peer, (packet, done) => {
    calls.set(++serial, done);
    socket.send(JSON.stringify({ from: HOSTNAME, call: serial, packet }), 4000, peer);
  });

const ROLES = { [LifeRaft.LEADER]: "leader", [LifeRaft.CANDIDATE]: "candidate" };

/** What the simulation sees. */
export const status = {
  get term() {
    return raft.term;
  },
  get role() {
    return ROLES[raft.state] ?? "follower";
  },
};
