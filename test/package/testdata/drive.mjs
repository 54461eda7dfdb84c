// Drives a cluster through each class that did so, and prints what it sees.
import { startCluster } from "seatrial/cluster";
import { startClusterFor } from "seatrial/src/check/cluster.ts";
import { isNodeReady, Trial } from "seatrial/src/check/trial.ts";
import { Session } from "seatrial/src/page/play/session.ts";
import { Cluster } from "seatrial/src/suites/cluster/index.ts";

const cluster = startCluster({ nodes: 2 });
cluster.run(10_000);
console.log(cluster instanceof Cluster, cluster.nowMs, cluster.objects("nodes").length, cluster.world.events);

const trial = new Trial(startClusterFor([], []));
trial.run(10_000);
const other = trial.copy();
other.losePower("node-1");
other.cutOff("node-2", 20_000);
other.run(60_000);
console.log([...other.lost], other.nodes.map(isNodeReady), trial.nodes.map(isNodeReady));

const session = new Session({ title: "a test", seed: 7, system: { nodes: 2 } });
const advance = { kind: "advance", ms: 6000, eventsMax: 1_000_000 };
for (const request of [advance, { kind: "line", id: 1, text: "create deployment web --image=web:1" }, advance])
  session.handle(request);
console.log(session.hash, session.scenario.workload.length);
