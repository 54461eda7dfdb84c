import type { Figure } from "./figures.ts";

interface Benchmark {
  /** Flags for its Node process. */
  readonly flags?: readonly string[];
  /** Whether it runs only if it is named. These take long, and most install the last release. */
  readonly isOnRequest?: boolean;
  measure(): Promise<readonly Figure[]>;
}

/** The young generation has its full size from the start, so that memory grows only by objects that live long. */
const SIMULATION_FLAGS = ["--min-semi-space-size=16", "--expose-gc"];

/** Nearly all objects of a step or of a pod's placement die at once, so a larger young generation is collected less often. */
const LARGE_YOUNG_GENERATION = "--max-semi-space-size=64";

export const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  "raft-commit": {
    flags: [LARGE_YOUNG_GENERATION],
    measure: async () => (await import("./raft-commit.ts")).commitRates(),
  },
  "raft-simulate": { flags: SIMULATION_FLAGS, measure: async () => (await import("./simulate.ts")).raftSimulate() },
  "store-simulate": { flags: SIMULATION_FLAGS, measure: async () => (await import("./simulate.ts")).storeSimulate() },
  "control-plane": {
    flags: SIMULATION_FLAGS,
    measure: async () => (await import("./control-plane.ts")).controlPlaneSimulate(),
  },
  "control-plane-scale": {
    flags: ["--max-old-space-size=4096", LARGE_YOUNG_GENERATION],
    measure: async () => (await import("./control-plane.ts")).controlPlaneScale(),
  },
  "bug-finding": { isOnRequest: true, measure: async () => (await import("./bug-finding.ts")).bugFinding() },
  protocols: { isOnRequest: true, measure: async () => (await import("./protocols/measure.ts")).protocolBugs() },
  "protocol-prefixes": {
    isOnRequest: true,
    measure: async () => (await import("./protocols/prefixes.ts")).protocolPrefixes(),
  },
  reconcilers: { isOnRequest: true, measure: async () => (await import("./reconcilers/measure.ts")).reconcilerBugs() },
  "real-verdicts": { isOnRequest: true, measure: async () => (await import("./real-verdicts.ts")).realVerdicts() },
  costs: { measure: async () => (await import("./costs.ts")).costs() },
  check: { measure: async () => (await import("./check.ts")).checkTimes() },
  linearizability: { measure: async () => (await import("./linearizability.ts")).linearizability() },
  peers: { flags: [LARGE_YOUNG_GENERATION], measure: async () => (await import("./peers.ts")).besidePeers() },
  verify: { isOnRequest: true, measure: async () => (await import("./verify.ts")).besideStateright() },
  commands: { isOnRequest: true, measure: async () => (await import("./commands.ts")).commandTimes() },
  "program-start": { measure: async () => (await import("./program-start.ts")).programStarts() },
  "disk-growth": {
    flags: ["--expose-gc"],
    isOnRequest: true,
    measure: async () => (await import("./appends/measure.ts")).diskGrowth(),
  },
  queue: { measure: async () => (await import("./queue.ts")).queueFigures() },
  schedule: { flags: [LARGE_YOUNG_GENERATION], measure: async () => (await import("./schedule.ts")).scheduleRates() },
  serve: {
    measure: async () => [
      ...(await (await import("./serve.ts")).serveFigures()),
      ...(await (await import("./serve-peer.ts")).besideApiServer()),
    ],
  },
  shrink: { measure: async () => [3, 10, 20].map((await import("./shrink.ts")).shrinkExecutions) },
};
