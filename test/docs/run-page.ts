/** Follows a page as its reader would: writes its files, applies its diffs and runs its commands. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import type { TestContext } from "vitest";
import type { CodeBlock } from "./markdown.ts";
import { applyDiff, commandsOf, fileNameOf, missingOutput, type ShellCommand } from "./shell-blocks.ts";

/** The place in which a page is followed. */
export interface Workspace {
  readonly path: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The folder in which a command runs, or `undefined` to skip it. */
  folderFor(command: ShellCommand): string | undefined;
}

/** Fails the test for each command whose status or output is not as the page says. */
export async function runBlocks(
  blocks: readonly CodeBlock[],
  workspace: Workspace,
  { expect, signal }: Pick<TestContext, "expect" | "signal">,
): Promise<void> {
  for (const block of blocks) {
    writeFileOf(block, workspace.path);
    const servers: Job[] = [];
    for (const command of commandsOf(block)) {
      const folder = workspace.folderFor(command);
      if (folder === undefined) continue;
      const job = new Job(command.text.replace(/ &$/, ""), folder, workspace.env ?? {}, signal);
      const isServer = command.text.endsWith(" &");
      if (isServer) servers.push(job);
      const result = isServer ? await job.isReady() : await job.ended;
      const transcript = `$ ${command.text}\n${job.output}`;
      expect.soft(result, transcript).toBe(isServer ? true : command.status);
      expect.soft(missingOutput(command.output, job.output), transcript).toBeUndefined();
    }
    for (const server of servers) server.stop("SIGINT");
    await Promise.all(servers.map(({ ended }) => ended));
  }
}

function writeFileOf(block: CodeBlock, folder: string): void {
  const name = fileNameOf(block);
  if (name === undefined) return;
  const file = join(folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, block.language === "diff" ? applyDiff(block, readFileSync(file, "utf8")) : block.text);
}

/** A command that bash runs in a process group of its own, without the variables of vitest, npm and CI. */
class Job {
  output = "";
  readonly ended: Promise<number | null>;
  readonly #child;

  constructor(text: string, cwd: string, added: NodeJS.ProcessEnv, signal: AbortSignal) {
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(VITEST.*|CI|GITHUB_.*|FORCE_COLOR|INIT_CWD|KUBECONFIG|npm_.*)$/.test(name),
    );
    // Offline, npx fails instead of installing a missing command from a registry.
    const env = { ...Object.fromEntries(inherited), ...added, NO_COLOR: "1", npm_config_offline: "true" };
    this.#child = spawn("bash", ["-c", text], { cwd, env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.setEncoding("utf8").on("data", (chunk: string) => (this.output += chunk));
    const kill = () => this.stop("SIGKILL");
    signal.addEventListener("abort", kill);
    this.ended = once(this.#child, "close").then(([status]) => {
      signal.removeEventListener("abort", kill);
      return status;
    });
  }

  /** Waits until the output has a line that begins with "Ready", or the command ends. */
  async isReady(): Promise<boolean> {
    const ended = this.ended.then(() => "ended");
    while (!/^Ready/m.test(this.output))
      if ((await Promise.race([once(this.#child.stdout, "data"), ended])) === "ended") return false;
    return true;
  }

  stop(signal: NodeJS.Signals): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) process.kill(-this.#child.pid!, signal);
  }
}
