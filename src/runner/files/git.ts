/** Reads a revision from Git. No command here writes to the repository, its index or its working tree. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { isFile, pathFrom } from "../../os/files.ts";
import { foldersUpFrom } from "../../os/packages.ts";
import { UsageError } from "./usage-error.ts";

/** A commit of the repository whose working tree has this top directory. */
export interface Revision {
  readonly top: string;
  readonly commit: string;
}

/** A changed file with its two versions. A version is read when it is first used, and is null if it lacks the file. */
export interface Change {
  /** The absolute path in the working tree. */
  readonly file: string;
  /** The path of the file at the base. It differs from `file` after a rename. */
  readonly earlierFile: string;
  readonly before: string | null;
  readonly after: string | null;
}

/** Settings under which the commands for a temporary index run no hook, and store nothing beside that index. */
const SETTINGS = [
  "core.splitIndex=false",
  "core.fsmonitor=false",
  "core.sparseCheckout=false",
  "core.hooksPath=/dev/null",
];

/** The variables with which Git tells its hooks, and `git bisect run`, about one repository. */
const REPOSITORY_VARIABLES = /^GIT_(?:DIR|WORK_TREE|INDEX_FILE|PREFIX)$/;

/** Git's default is 50 %. But a short file that has moved to another folder may differ in all of its imports. */
const RENAME_SIMILARITY = "30%";

/** An entry of `git diff --raw -z`: both modes, the earlier object, the earlier path of a rename, and the path. */
const RAW_ENTRY = /:(\d+) (\d+) (\w+) \w+ (?:R\d+\0([^\0]+)|\w)\0([^\0]+)\0/g;
const ABSENT_MODE = "000000";
const SUBMODULE_MODE = "160000";
const COMMIT_ID = /^[0-9a-f]{40,}$/;

export const FULL_CLONE_IN_CI = "with actions/checkout, set fetch-depth: 0, and in GitLab, GIT_DEPTH: 0";

type Variables = Readonly<Record<string, string>>;

function git(directory: string, args: readonly string[], variables: Variables = {}, successes = [0]): string {
  const inherited = Object.entries(process.env).filter(([name]) => !REPOSITORY_VARIABLES.test(name));
  const env = { ...Object.fromEntries(inherited), GIT_OPTIONAL_LOCKS: "0", ...variables };
  const settings = SETTINGS.flatMap((setting) => ["-c", setting]);
  const how = { cwd: directory, env, encoding: "utf8", maxBuffer: 2 ** 30 } as const;
  const { status, stdout, stderr, error } = spawnSync("git", [...settings, ...args], how);
  if (error !== undefined) throw new Error(`git cannot be started: ${error.message}`);
  if (status === null || !successes.includes(status))
    throw new Error(stderr.trim().split("\n")[0] || `git ${args[0]} has failed`);
  return stdout;
}

function gitOrNull(directory: string, args: readonly string[]): string | null {
  try {
    return git(directory, args).trim();
  } catch {
    return null;
  }
}

/**
 * Finds the commit that a name stands for, in the repository of the current directory.
 *
 * @param option the option or variable that has the name, for messages
 * @throws UsageError if there is no such commit
 */
export function resolveRevision(name: string, option: string, takesFolder = true): Revision {
  let top: string;
  try {
    top = realpathSync(git(".", ["rev-parse", "--show-toplevel"]).replace(/\n$/, ""));
  } catch (error) {
    throw new UsageError(
      `${option} ${name}: expected ${takesFolder ? "a folder, or " : ""}a revision of a Git repository: ${(error as Error).message}`,
    );
  }
  try {
    return { top, commit: git(top, ["rev-parse", "--verify", "--end-of-options", `${name}^{commit}`]).trim() };
  } catch {
    throw new UsageError(`${option} ${name}: ${whyMissing(top, name, takesFolder)}`);
  }
}

function whyMissing(top: string, name: string, takesFolder: boolean): string {
  if (isShallow(top))
    return `this is a shallow clone, which lacks that commit. Fetch it with ${fetchCommand(top, name)}; ${FULL_CLONE_IN_CI}`;
  if (COMMIT_ID.test(name))
    return `the repository lacks that commit, as after a forced push. Fetch it with git fetch origin ${name}`;
  return `the repository has no such commit${takesFolder ? ", and there is no such folder" : ""}. A branch of a remote needs its prefix, as in origin/main`;
}

/** Whether a repository lacks its earlier history. */
export function isShallow(top: string): boolean {
  return git(top, ["rev-parse", "--is-shallow-repository"]).trim() === "true";
}

/**
 * Returns the latest commit that a revision and the working tree both descend from, or null if the repository has none.
 * During a merge, the working tree also descends from the commit that is being merged.
 */
export function mergeBaseOf({ top, commit }: Revision): Revision | null {
  const merging = hasCommit({ top, commit: "MERGE_HEAD" }) ? ["MERGE_HEAD"] : [];
  // The history of a shallow clone may end at HEAD, but that commit still names its parents.
  const [header = ""] = (gitOrNull(top, ["cat-file", "commit", "HEAD"]) ?? "").split("\n\n");
  const parents = [...header.matchAll(/^parent (\w+)$/gm)].map(([, id]) => id!);
  const known = parents.filter((parent) => hasCommit({ top, commit: parent }));
  const found = gitOrNull(top, ["merge-base", commit, "HEAD", ...merging, ...known]);
  return found === null ? null : { top, commit: found };
}

/** Returns the command after which a shallow clone knows a name. A clone of a single branch needs a whole refspec. */
function fetchCommand(top: string, name: string): string {
  const [start = ""] = name.split(/[~^]/);
  const steps = [...name.matchAll(/~(\d+)|[~^]/g)].reduce((sum, [, count = 1]) => sum + Number(count), 0);
  if (hasCommit({ top, commit: start })) return `git fetch --deepen=${steps}`;
  const remote = git(top, ["remote"])
    .split("\n")
    .find((one) => start.startsWith(`${one}/`));
  const fetch = `git fetch --depth=${steps + 1} ${remote ?? "origin"}`;
  if (remote !== undefined) return `${fetch} ${start.slice(remote.length + 1)}:refs/remotes/${start}`;
  return COMMIT_ID.test(start) ? `${fetch} ${start}` : `${fetch} ${start}:${start}`;
}

/** Whether a repository has a commit. */
export function hasCommit({ top, commit }: Revision): boolean {
  return gitOrNull(top, ["rev-parse", "--verify", "--end-of-options", `${commit}^{commit}`]) !== null;
}

/** Returns the commit that is checked out in a folder, or null if there is none. */
export function headOf(folder: string): string | null {
  return gitOrNull(folder, ["rev-parse", "--verify", "HEAD"]);
}

/** Returns the commit of the remote's default branch at the time of `git clone`, or null if Git does not remember it. */
export function clonedCommitOf(folder: string): string | null {
  const entry = ["--walk-reflogs", "--grep-reflog=^clone: ", "--max-count=1", "refs/remotes/origin/HEAD", "--"];
  return gitOrNull(folder, ["rev-list", ...entry]) || null;
}

/** Whether a revision has everything that is committed in its working tree: it has the files of HEAD, or descends from it. */
export function containsHead({ top, commit }: Revision): boolean {
  const treeOf = (name: string) => gitOrNull(top, ["rev-parse", "--verify", `${name}^{tree}`]);
  return treeOf("HEAD") === treeOf(commit) || gitOrNull(top, ["merge-base", "--is-ancestor", "HEAD", commit]) !== null;
}

/** Returns the paths of a commit's files, and the commits of its submodules. */
export function listRevision({ top, commit }: Revision) {
  const files: string[] = [];
  const submodules = new Map<string, string>();
  for (const line of git(top, ["ls-tree", "-r", "-z", "--full-tree", commit]).split("\0")) {
    const [, type, id, path] = /^\d+ (\w+) (\w+)\t(.*)$/s.exec(line) ?? [];
    if (type === "blob") files.push(path!);
    if (type === "commit") submodules.set(path!, id!);
  }
  return { files, submodules };
}

/** Writes the files of a commit into a new folder, with those of the submodules that the working tree has. */
export function exportRevision(revision: Revision, folder: string): void {
  const { top, commit } = revision;
  const index = { GIT_INDEX_FILE: `${folder}.index` };
  git(top, ["read-tree", commit], index);
  git(top, ["checkout-index", "--all", "--force", `--prefix=${folder}/`], index);
  rmSync(index.GIT_INDEX_FILE);
  for (const [path, id] of listRevision(revision).submodules)
    if (isCheckedOut(join(top, path))) exportRevision(submoduleAt(join(top, path), id), join(folder, path));
}

/** Whether a folder is the top of a working tree. In any other, Git would answer for the repository around it. */
export function isCheckedOut(folder: string): boolean {
  return existsSync(join(folder, ".git"));
}

/** Returns the path of a file from the top of the current directory's repository, or null if it has no such file. */
export function pathInRepository(file: string): string | null {
  const top = foldersUpFrom(process.cwd()).find(isCheckedOut);
  const path = resolve(file);
  return top !== undefined && path.startsWith(top + sep) && isFile(path) ? pathFrom(top, path) : null;
}

/** @throws UsageError if the submodule lacks the commit */
function submoduleAt(top: string, commit: string): Revision {
  if (hasCommit({ top, commit })) return { top, commit };
  const shown = relative(".", top);
  throw new UsageError(
    `the submodule ${shown} lacks the base's commit. Fetch it with git -C ${shown} fetch origin ${commit}`,
  );
}

/**
 * Returns the files that differ between a revision and the working tree, including untracked files and those in
 * submodules.
 *
 * @throws UsageError if a changed submodule lacks its earlier commit
 */
export function changedSince(revision: Revision): readonly Change[] {
  const { top } = revision;
  const changes = new Map<string, Change>();
  for (const [, earlierMode, mode, id, renamed, path] of diffWithUntracked(revision).matchAll(RAW_ENTRY)) {
    const file = join(top, path!);
    const wasFile = earlierMode !== ABSENT_MODE && earlierMode !== SUBMODULE_MODE;
    const readBefore = () => (wasFile ? git(top, ["cat-file", "blob", id!]) : null);
    if (wasFile || isFile(file)) changes.set(file, changeOf(file, join(top, renamed ?? path!), readBefore));
    if (mode !== SUBMODULE_MODE || !isCheckedOut(file)) continue;
    const isAdded = earlierMode !== SUBMODULE_MODE || renamed !== undefined;
    // A folder that has become a submodule also lists its files as removed, and only those entries have their content.
    for (const change of changedSince(isAdded ? emptyRevisionOf(file) : submoduleAt(file, id!)))
      if (!changes.has(change.file)) changes.set(change.file, change);
  }
  return [...changes.values()];
}

/** Returns a change whose present version is the file on disk. */
export function changeOf(file: string, earlierFile: string, readBefore: () => string | null): Change {
  let before: string | null | undefined;
  let after: string | null | undefined;
  return {
    file,
    earlierFile,
    get before() {
      before ??= readBefore();
      return before;
    },
    get after() {
      after ??= isFile(file) ? readFileSync(file, "utf8") : null;
      return after;
    },
  };
}

function emptyRevisionOf(top: string): Revision {
  return { top, commit: git(top, ["hash-object", "-t", "tree", "--stdin"]).trim() };
}

/** Git compares and pairs only the files of its index, so the untracked ones are added to a copy of it. */
function diffWithUntracked({ top, commit }: Revision): string {
  const ownPath = (name: string) => resolve(top, git(top, ["rev-parse", "--git-path", name]).replace(/\n$/, ""));
  const folder = mkdtempSync(join(tmpdir(), "seatrial-index-"));
  try {
    const copy = {
      GIT_INDEX_FILE: join(folder, "index"),
      GIT_OBJECT_DIRECTORY: folder,
      GIT_ALTERNATE_OBJECT_DIRECTORIES: JSON.stringify(ownPath("objects")),
    };
    // Git needs the time of the index to notice an edit that was made in the same second.
    cpSync(ownPath("index"), copy.GIT_INDEX_FILE, { preserveTimestamps: true });
    // The exit status is 1 if Git has skipped a path, such as a repository without commits.
    git(top, ["add", "--intent-to-add", "--ignore-removal", "--ignore-errors", "."], copy, [0, 1]);
    const how = ["--raw", "-z", "--no-abbrev", "--ignore-submodules=none", `--find-renames=${RENAME_SIMILARITY}`];
    return git(top, ["-c", "diff.autoRefreshIndex=true", "diff", ...how, commit, "--"], copy);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns those of the files that are in a working tree, but that neither it nor a submodule tracks or may add. */
export function ignoredAmong(top: string, files: readonly string[]): readonly string[] {
  const inside = files.filter((file) => file.startsWith(top + sep));
  const owners = Map.groupBy(inside, (file) => foldersUpFrom(file).find(isCheckedOut) ?? top);
  return [...owners].flatMap(([owner, own]) => {
    const listed = git(owner, ["ls-files", "--cached", "--others", "--exclude-standard", "-z"]).split("\0");
    const known = new Set(listed.map((path) => join(owner, path)));
    return own.filter((file) => !known.has(file));
  });
}

/** Returns the files and folders of a working tree that Git ignores, as paths from its top. */
export function ignoredPathsIn(top: string): readonly string[] {
  const listed = git(top, ["ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"]).split("\0");
  // Git also lists the content of a folder that has only ignored files.
  const isInListed = (path: string) =>
    listed.some((other) => other !== path && other.endsWith("/") && path.startsWith(other));
  return listed.filter((path) => path !== "" && !isInListed(path)).map((path) => path.replace(/\/$/, ""));
}

/** Returns the absolute paths of the text files of a revision that contain a text. */
export function filesContaining({ top, commit }: Revision, text: string): readonly string[] {
  // Git's exit status is 1 if no file matches.
  const listed = git(top, ["grep", "--no-color", "-I", "-l", "-z", "-F", "-e", text, commit, "--"], {}, [0, 1]);
  return listed.split("\0").flatMap((name) => (name === "" ? [] : join(top, name.slice(commit.length + 1))));
}

/** Returns the content that a file of the working tree has in a revision. It is empty if the revision lacks the file. */
export function readAtRevision({ top, commit }: Revision, file: string): string {
  const [, id] = /^\d+ blob (\w+)/.exec(git(top, ["ls-tree", commit, "--", pathFrom(top, file)])) ?? [];
  return id === undefined ? "" : git(top, ["cat-file", "blob", id]);
}
