/** Finds the Maelstrom nodes of a project, and guesses their workloads from the replies that they name. */
import { dirname } from "node:path";
import { isGoPath } from "../go/language.ts";
import { findMainPackages, mainPackageAt } from "../go/packages.ts";
import type { Project } from "../project.ts";
import { readSources } from "../sources.ts";

export interface MaelstromNode {
  readonly program: string;
  /** Null if the source shows none. */
  readonly workload: string | null;
}

interface Candidate {
  readonly program: string;
  /** The text of the main file or package, and that of all the program's files. */
  readonly own: string;
  readonly source: string;
}

const SPEAKS_PROTOCOL = /["'`]init_ok["'`]|"[\w./-]*maelstrom\/demo\/go"|(from |require\()["'][@\w/-]*maelstrom/;
const READS_INIT = /\bnode_ids?\b/;
const NO_PROGRAM = /\.(d|test|spec|config|simulation|min)\.[cm]?[jt]s$/;

/** The nodes of several workloads use broadcasts or a key-value store themselves, so those two come late. */
const WORKLOADS: Readonly<Record<string, RegExp>> = {
  kafka: /\bpoll_?ok\b|["'`]commit_offsets["'`]/i,
  "txn-rw-register or txn-list-append": /\btxn_?ok\b|["'`]txn["'`]/i,
  "g-counter, pn-counter or g-set": /\badd_?ok\b/i,
  "lin-kv": /cas_?ok\b|["'`]cas["'`]/i,
  broadcast: /broadcast_?ok\b|["'`]topology["'`]/i,
  "unique-ids": /\bgenerate_?ok\b/i,
  echo: /\becho_?ok\b/i,
};

export const isSimulated = ({ workload }: MaelstromNode) => workload === "lin-kv" || workload === "broadcast";

const speaksProtocol = (text: string) => SPEAKS_PROTOCOL.test(text) || (READS_INIT.test(text) && /stdin/i.test(text));

/**
 * Returns those programs first whose main file names a workload, and among them the longest, because the later solutions
 * of a series tolerate more faults.
 *
 * @param given the only program to consider, relative to the project
 */
export async function findMaelstromNodes(project: Project, given?: string): Promise<readonly MaelstromNode[]> {
  const isGo = given !== undefined && isGoPath(given);
  const candidates = [
    ...(given === undefined || isGo ? goPrograms(project, given) : []),
    ...(isGo ? [] : await nodePrograms(project, given)),
  ];
  return candidates
    .filter(({ source }) => speaksProtocol(source) && /maelstrom|in_reply_to/.test(source))
    .sort((a, b) => Number(!workloadIn(a.own)) - Number(!workloadIn(b.own)) || b.source.length - a.source.length)
    .map(({ program, own, source }) => ({ program, workload: workloadIn(own) ?? workloadIn(source) }));
}

function workloadIn(text: string): string | null {
  const named = Object.keys(WORKLOADS).filter((name) => WORKLOADS[name]!.test(text));
  // One program may solve all challenges of Gossip Glomers, of which none is `lin-kv`.
  const solvesAll = named.includes("broadcast") && named.includes("unique-ids");
  return solvesAll ? "broadcast" : (named[0] ?? null);
}

function goPrograms(project: Project, given: string | undefined): readonly Candidate[] {
  const folder = given?.endsWith(".go") ? dirname(given) : given;
  const mains = folder === undefined ? findMainPackages(project) : [mainPackageAt(project, folder) ?? []].flat();
  return mains.map(({ folder: program, source }) => {
    const files = project.find(/\.go$/).filter((file) => dirname(file) === program);
    return { program, source, own: files.map((file) => project.text(file)).join("\n") };
  });
}

/** Returns the files that no other file imports. */
async function nodePrograms(project: Project, given: string | undefined): Promise<readonly Candidate[]> {
  const all = project.find(/\.[cm]?[jt]s$/).filter((file) => !NO_PROGRAM.test(file));
  if (given === undefined && !speaksProtocol(all.map((file) => project.text(file)).join("\n"))) return [];
  const imported = new Set<string>();
  const candidates: Candidate[] = [];
  for (const program of given === undefined ? all : [given]) {
    if (imported.has(program)) continue;
    const sources = await readSources(project, [program]).catch(() => null);
    const files = [...(sources?.files.values() ?? [])];
    for (const { path } of files) if (path !== program) imported.add(path);
    candidates.push({ program, own: project.text(program), source: files.map(({ text }) => text).join("\n") });
  }
  return candidates.filter(({ program }) => !imported.has(program));
}
