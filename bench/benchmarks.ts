import { floorRate } from "./floor.ts";
import type { SimulateFigures } from "./simulate.ts";

/** One figure of a benchmark. `ratio` compares it to the floor of the same process; null if it is not a rate. */
export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly ratio: number | null;
  readonly note: string;
}

interface Benchmark {
  /** Flags for its Node process. */
  readonly flags: readonly string[];
  measure(): Promise<readonly Omit<Figure, "ratio">[]>;
}

/** The young generation has its full size from the start, so that memory grows only by objects that live long. */
const SIMULATION_FLAGS = ["--min-semi-space-size=16", "--expose-gc"];

export const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  "raft-commit": {
    // Nearly all objects that a step allocates die at once, so a larger young generation is collected less often.
    flags: ["--max-semi-space-size=64"],
    async measure() {
      const { raftCommit } = await import("./raft-commit.ts");
      raftCommit(200_000);
      const { entries, messages, seconds } = raftCommit(1_500_000);
      const note = "3 members, one proposal at a time, node --max-semi-space-size=64";
      return [
        { name: "raft-commit", value: entries / seconds, unit: "entries/s", note },
        { name: "raft-commit messages", value: messages / seconds, unit: "messages/s", note: "" },
      ];
    },
  },
  "raft-simulate": simulation("raft-simulate", async () => (await import("./simulate.ts")).raftSimulate),
  "store-simulate": simulation("store-simulate", async () => (await import("./simulate.ts")).storeSimulate),
  "control-plane": {
    flags: SIMULATION_FLAGS,
    async measure() {
      const { controlPlaneSimulate } = await import("./control-plane.ts");
      const { REAL_TIMINGS: REAL, SHORT_TIMINGS: SHORT } = await import("../src/kubernetes/suites/shared/timings.ts");
      return [
        ...simulationFigures("control-plane", 2_000_000, (events) => controlPlaneSimulate(REAL, events)),
        ...simulationFigures("control-plane short", 1_000_000, (events) => controlPlaneSimulate(SHORT, events)),
      ];
    },
  },
  "control-plane-scale": {
    flags: ["--max-old-space-size=4096", "--max-semi-space-size=64"],
    async measure() {
      const { controlPlaneScale } = await import("./control-plane.ts");
      controlPlaneScale(10, 300);
      const small = controlPlaneScale(100, 3000);
      const few = controlPlaneScale(1000, 3000);
      const large = controlPlaneScale(1000, 30_000);
      const costOf = ({ seconds, pods }: typeof small) => (seconds / pods) * 1e6;
      const growth = (costOf(large) / costOf(few)).toFixed(2);
      const ofCluster = (costOf(large) / costOf(small)).toFixed(2);
      return [
        {
          name: "control-plane-scale",
          value: large.seconds,
          unit: "s",
          note: `1,000 nodes and 30,000 pods ready after ${large.virtualSeconds} virtual s, ${large.events} events`,
        },
        {
          name: "control-plane-scale a pod",
          value: costOf(large),
          unit: "us",
          note: `${growth} times that of 3,000 pods on as many nodes; ${ofCluster} times that of 3,000 on 100 nodes`,
        },
        {
          name: "control-plane-scale memory",
          value: large.residentBytes / 2 ** 20,
          unit: "MiB",
          note: "resident, at the end",
        },
      ];
    },
  },
  "bug-finding": {
    flags: [],
    async measure() {
      const { bugFinding } = await import("./bug-finding.ts");
      return bugFinding();
    },
  },
  protocols: {
    flags: [],
    measure: async () => (await import("./protocols/measure.ts")).protocolBugs(),
  },
  "protocol-prefixes": {
    flags: [],
    measure: async () => (await import("./protocols/prefixes.ts")).protocolPrefixes(),
  },
  reconcilers: {
    flags: [],
    measure: async () => (await import("./reconcilers/measure.ts")).reconcilerBugs(),
  },
  "real-verdicts": {
    flags: [],
    measure: async () => (await import("./real-verdicts.ts")).realVerdicts(),
  },
  costs: {
    flags: [],
    measure: async () => (await import("./costs.ts")).costs(),
  },
  check: {
    flags: [],
    async measure() {
      const { checkSeconds } = await import("./check.ts");
      const figure = (name: string, value: number, note: string) => ({ name, value, unit: "s", note });
      return [
        figure("check calm", checkSeconds(6, 5, "--incidents", "none"), "5 workloads on 6 nodes, without incidents"),
        figure("check", checkSeconds(6, 5), "the same with all incidents"),
        figure("check large", checkSeconds(100, 50), "50 workloads on 100 nodes, all incidents"),
      ];
    },
  },
  linearizability: {
    flags: [],
    async measure() {
      const { linearizability } = await import("./linearizability.ts");
      return linearizability();
    },
  },
  peers: {
    flags: ["--max-semi-space-size=64"],
    async measure() {
      const { besidePeers } = await import("./peers.ts");
      return besidePeers();
    },
  },
  verify: {
    flags: [],
    measure: async () => (await import("./verify.ts")).besideStateright(),
  },
  commands: {
    flags: [],
    measure: async () => (await import("./commands.ts")).commandTimes(),
  },
  "program-start": {
    flags: [],
    measure: async () => (await import("./program-start.ts")).programStarts(),
  },
  "disk-growth": {
    flags: ["--expose-gc"],
    measure: async () => (await import("./appends/measure.ts")).diskGrowth(),
  },
  queue: {
    flags: [],
    async measure() {
      const { queueFigures } = await import("./queue.ts");
      return queueFigures();
    },
  },
  schedule: {
    // Every pod that is placed makes a few new values, and most of them soon die.
    flags: ["--max-semi-space-size=64"],
    async measure() {
      const { schedulePods } = await import("./schedule.ts");
      schedulePods(500, 1_000, 2_000);
      return [500, 5_000].map((nodes) => {
        const { pods, bound, scored, seconds } = schedulePods(nodes, nodes * 2, 10_000);
        const note = `${bound} bound, ${nodes * 2} pods there before, ${Math.round(scored)} nodes scored a pod`;
        return { name: `schedule on ${nodes}`, value: pods / seconds, unit: "pods/s", note };
      });
    },
  },
  serve: {
    flags: [],
    async measure() {
      const { ServedProcess, servePods } = await import("./serve.ts");
      const whole = await ServedProcess.start();
      const { ready, memoryMiB } = whole;
      await whole.stop();
      const bare = await ServedProcess.start("--bare");
      const { pods, writes, reads, list, listMiB } = await servePods(bare, 10_000);
      const full = bare.memoryMiB;
      await bare.stop();
      const clock = (seconds: number) => `; ${seconds.toFixed(1)} s on the clock`;
      const second = "requests/s";
      const own = "of the server's CPU time";
      return [
        { name: "serve ready", value: ready.processorSeconds, unit: "s", note: `${own}${clock(ready.seconds)}` },
        { name: "serve memory", value: memoryMiB, unit: "MiB", note: "six nodes" },
        {
          name: "serve writes",
          value: pods / writes.processorSeconds,
          unit: second,
          note: own + clock(writes.seconds),
        },
        { name: "serve reads", value: pods / reads.processorSeconds, unit: second, note: own + clock(reads.seconds) },
        {
          name: "serve list",
          value: list.processorSeconds,
          unit: "s",
          note: `${pods} pods, ${listMiB.toFixed(1)} MiB${clock(list.seconds)}`,
        },
        { name: "serve memory full", value: full, unit: "MiB", note: `with ${pods} pods` },
        ...(await (await import("./serve-peer.ts")).besideApiServer()),
      ];
    },
  },
  "shrink-clusters": {
    flags: [],
    measure: async () => (await import("./shrink-clusters.ts")).shrinkClusters(),
  },
  shrink: {
    flags: [],
    async measure() {
      const { shrinkExecutions } = await import("./shrink.ts");
      return [3, 10, 20].map((matter) => {
        const { ours, fastCheck } = shrinkExecutions(matter);
        const note = `fast-check's array shrinker: ${fastCheck}`;
        return { name: `shrink ${matter} of 200`, value: ours, unit: "executions", note };
      });
    },
  },
};

function simulation(name: string, load: () => Promise<(events: number) => SimulateFigures>): Benchmark {
  return {
    flags: SIMULATION_FLAGS,
    async measure() {
      return simulationFigures(name, 10_000_000, await load());
    },
  };
}

function simulationFigures(
  name: string,
  eventsMax: number,
  simulate: (events: number) => SimulateFigures,
): readonly Omit<Figure, "ratio">[] {
  const { events, seconds, virtualSeconds, runs, early, late } = simulate(eventsMax);
  const memory = (kind: keyof typeof late) => {
    const growth = (late[kind] / early[kind] - 1) * 100;
    const note = `after ${eventsMax / 1e6} M events; after a tenth: ${Math.round(early[kind] / 2 ** 20)} MiB (${growth.toFixed(1)} %)`;
    return { value: late[kind] / 2 ** 20, unit: "MiB", note };
  };
  return [
    { name, value: events / seconds, unit: "events/s", note: `${runs} runs, all properties on` },
    { name: `${name} acceleration`, value: virtualSeconds / seconds, unit: "virtual s/s", note: "the same runs" },
    { name: `${name} memory`, ...memory("resident") },
    { name: `${name} live heap`, ...memory("live") },
  ];
}

/** Measures the floor and then one benchmark, in this process. */
export async function measure(name: string): Promise<readonly Figure[]> {
  floorRate(1_000_000);
  const floor = floorRate(5_000_000);
  const figures = await BENCHMARKS[name]!.measure();
  const note = `in the process of ${name}`;
  return [
    { name: "floor", value: floor, unit: "events/s", ratio: 1, note },
    ...figures.map((figure) => ({ ...figure, ratio: isRate(figure.unit) ? figure.value / floor : null })),
  ];
}

/** Only rates, such as events a second, can be compared with the floor. */
function isRate(unit: string): boolean {
  return unit.endsWith("/s") && !/^(virtual|runs)/.test(unit);
}
