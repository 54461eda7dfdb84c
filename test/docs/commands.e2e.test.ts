/** Runs the commands of the documentation as typed. docs/internals/testing.md describes the conventions. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync } from "node:fs";
import process from "node:process";
import { expect, test } from "vitest";
import { PROJECT_ROOT } from "../../src/runner/loader/project.ts";
import { copyCheckout, InstalledProject } from "../package.ts";
import { deadLinks } from "./links.ts";
import { listPaths, type Page, readPages, tableBelow } from "./markdown.ts";
import { commandsOf, fileNameOf, missingOutput, type ShellCommand } from "./shell-blocks.ts";

/** The commands in `upstream` need Go, and are not in the package. */
const pages = readPages(PROJECT_ROOT).filter(({ path }) => !path.startsWith("upstream/"));
const pageAt = (path: string) => pages.find((page) => page.path === path)!;

const NOT_RUN = tableBelow(pageAt("docs/internals/testing.md"), "Commands that are not run").flatMap(([commands]) =>
  [...commands!.matchAll(/`(.+?)`/g)].map(([, start]) => start!),
);
const startsWith = ({ text }: ShellCommand, start: string) => `${text} `.startsWith(`${start} `);
const commandsToRun = (block: Page["blocks"][number]) =>
  commandsOf(block).filter((command) => !NOT_RUN.some((start) => startsWith(command, start)));

/** The optional packages that the pages tell users to install. */
const PACKAGES = ["vitest", "@kubernetes/client-node", "ioredis", "fengari", "@msgpack/msgpack"];

/** A command that bash runs in a process group of its own, without the variables of vitest, npm and CI. */
class Job {
  output = "";
  readonly ended: Promise<number | null>;
  readonly #child;

  constructor(text: string, cwd: string, signal: AbortSignal) {
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(VITEST.*|CI|GITHUB_.*|FORCE_COLOR|INIT_CWD|KUBECONFIG|npm_.*)$/.test(name),
    );
    // Offline, npx fails instead of installing a missing command from a registry.
    const env = { ...Object.fromEntries(inherited), NO_COLOR: "1", npm_config_offline: "true" };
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

async function createProject(): Promise<InstalledProject> {
  const project = await InstalledProject.create(PACKAGES);
  cpSync(project.at("node_modules", "seatrial", "examples"), project.at("examples"), { recursive: true });
  const shared = pageAt("docs/guides/manifests.md").blocks.find((block) => fileNameOf(block) === "k8s/web.yaml")!;
  project.write("k8s/web.yaml", shared.text);
  return project;
}

/** The scripts of npm belong to the checkout. A copy keeps their reports out of the real one. */
function folderFor({ text }: ShellCommand, project: InstalledProject): string {
  if (!text.startsWith("npm ")) return project.path;
  const checkout = `${project.path}-checkout`;
  if (!existsSync(checkout)) copyCheckout(checkout);
  return checkout;
}

test.for(pages.filter(({ blocks }) => blocks.flatMap(commandsToRun).length > 0))(
  "the commands of $path work as typed",
  { concurrent: true, timeout: 900_000 },
  async ({ blocks }, { expect, signal }) => {
    const project = await createProject();
    for (const block of blocks) {
      const file = fileNameOf(block);
      if (file !== undefined) project.write(file, block.text);
      const servers: Job[] = [];
      for (const command of commandsToRun(block)) {
        const job = new Job(command.text.replace(/ &$/, ""), folderFor(command, project), signal);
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
  },
);

test("each entry in the list of commands that are not run is still needed", () => {
  const commands = pages.flatMap(({ blocks }) => blocks.flatMap(commandsOf));
  expect(NOT_RUN.filter((start) => !commands.some((command) => startsWith(command, start)))).toEqual([]);
});

test("the installed package has no dead link", async () => {
  const root = (await InstalledProject.create()).at("node_modules", "seatrial");
  const paths = listPaths(root);
  expect(paths).toContain("docs/reference/api.md");
  expect(deadLinks(readPages(root, paths), paths)).toEqual([]);
});
