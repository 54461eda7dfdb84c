/** The cost of each property and each model, from a sampled CPU profile of generated scenarios. */
import { execFileSync } from "node:child_process";
import type { Profiler } from "node:inspector";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import type { Figure } from "./figures.ts";

/** The number of runs to profile, by suite. `SEATRIAL_BENCH_SUITE` and `SEATRIAL_BENCH_RUNS` choose others. */
const RUNS: Readonly<Record<string, number>> = { raft: 1500, store: 375, "control-plane": 25 };

const WORKER = fileURLToPath(new URL("./costs-worker.mjs", import.meta.url));

/** Parts with a smaller share of the samples are only listed as a sum. */
const SHARE_MIN = 0.002;

interface ProfiledRuns {
  readonly events: number;
  readonly seconds: number;
  readonly nodes: readonly Profiler.ProfileNode[];
  /** The ids of the suite's properties. */
  readonly properties: readonly string[];
}

/** The part of the code that pays for a call and for everything below it. */
interface Part {
  readonly name: string;
  /** A call pays for itself only if its part has a higher rank than the part of its caller. */
  readonly rank: number;
}

export function costs(): readonly Figure[] {
  const { SEATRIAL_BENCH_SUITE: only, SEATRIAL_BENCH_RUNS: runs } = process.env;
  return (only === undefined ? Object.keys(RUNS) : [only]).flatMap((suite) => {
    const args = [WORKER, suite, `${runs ?? RUNS[suite] ?? 25}`];
    const output = execFileSync(process.execPath, args, { encoding: "utf8", maxBuffer: Number.POSITIVE_INFINITY });
    return figuresOf(suite, JSON.parse(output) as ProfiledRuns);
  });
}

function figuresOf(suite: string, profiled: ProfiledRuns): readonly Figure[] {
  const samples = [...samplesByPart(profiled)].sort((a, b) => b[1] - a[1]);
  const sum = (parts: typeof samples) => parts.reduce((total, [, count]) => total + count, 0);
  const all = sum(samples);
  const eventNs = (profiled.seconds / profiled.events) * 1e9;
  const figure = (part: string, count: number) => ({
    name: `${suite} cost`,
    value: (count / all) * eventNs,
    unit: "ns an event",
    note: `${((count / all) * 100).toFixed(1).padStart(5)} %  ${part}`,
  });
  const within = (folder: string) => sum(samples.filter(([name]) => name.startsWith(folder)));
  const small = samples.filter(([, count]) => count < all * SHARE_MIN);
  return [
    figure(`all (${all} samples)`, all),
    figure("all properties", within("properties/")),
    figure("all models", within("models/")),
    ...samples.slice(0, samples.length - small.length).map(([name, count]) => figure(name, count)),
    figure(`${small.length} smaller parts`, sum(small)),
  ];
}

function samplesByPart({ nodes, properties }: ProfiledRuns): ReadonlyMap<string, number> {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  // The store checks some of Raft's properties under ids of its own.
  const names = new Set(properties.map((id) => id.slice(id.lastIndexOf("/") + 1)));
  const samples = new Map<string, number>();
  const visit = ({ callFrame, hitCount = 0, children = [] }: Profiler.ProfileNode, caller: Part) => {
    const own = partOf(callFrame, names);
    const part = own.rank > caller.rank ? own : caller;
    if (hitCount > 0) samples.set(part.name, (samples.get(part.name) ?? 0) + hitCount);
    for (const child of children) visit(byId.get(child)!, part);
  };
  visit(nodes[0]!, { name: "Node.js", rank: 0 });
  return samples;
}

/**
 * A property or a model pays for the helpers that it calls. A record that several properties share, such as a ledger,
 * is listed under its own file.
 *
 * @param properties the last segments of the properties' ids
 */
function partOf({ url, functionName }: Profiler.ProfileNode["callFrame"], properties: ReadonlySet<string>): Part {
  if (functionName === "(garbage collector)") return { name: "garbage collection", rank: 1 };
  if (!url.startsWith("file:")) return { name: "Node.js", rank: 0 };
  const path = relative(PROJECT_ROOT, fileURLToPath(url)).replace(/\.ts$/, "").split(/[\\/]/);
  const prefix = (segments: number) => path.slice(0, segments).join("/");
  if (path[0] === "properties") return { name: path.join("/"), rank: properties.has(path.at(-1)!) ? 6 : 4 };
  if (prefix(2) === "models/controllers" && path.length > 3) return { name: prefix(3), rank: 5 };
  if (path[0] === "models") return { name: prefix(2), rank: 4 };
  if (prefix(3) === "src/engine/checkers") return { name: prefix(3), rank: 3 };
  if (prefix(3) === "src/engine/simulator") return { name: prefix(3), rank: 2 };
  return path[0] === "src" ? { name: "src/engine/harness and the suite", rank: 1 } : { name: "Node.js", rank: 0 };
}
