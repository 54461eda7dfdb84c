/** Follows a page as its reader would: writes its files, applies its diffs and runs its commands. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "vitest";
import { Job } from "../job.ts";
import type { CodeBlock } from "./markdown.ts";
import { missingOutput, updateQuote } from "./quotes.ts";
import { applyDiff, commandsOf, fileNameOf, type ShellCommand } from "./shell-blocks.ts";

/** The place in which a page is followed. */
export interface Workspace {
  readonly path: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The folder in which a command runs, or `undefined` to skip it. */
  folderFor(command: ShellCommand): string | undefined;
}

/**
 * Fails the test for each command whose status or output is not as the page says.
 *
 * @param requote gets the updated text of each block whose quoted output is outdated. That block then does not fail
 */
export async function runBlocks(
  blocks: readonly CodeBlock[],
  workspace: Workspace,
  { expect, signal }: Pick<TestContext, "expect" | "signal">,
  requote?: (block: CodeBlock, text: string) => void,
): Promise<void> {
  for (const block of blocks) {
    writeFileOf(block, workspace.path);
    const servers: Job[] = [];
    let { text } = block;
    for (const command of commandsOf(block)) {
      const folder = workspace.folderFor(command);
      if (folder === undefined) continue;
      const job = new Job(command.text.replace(/ &$/, ""), folder, workspace.env ?? {}, signal);
      const isServer = command.text.endsWith(" &");
      if (isServer) servers.push(job);
      const result = isServer ? await job.isReady() : await job.ended;
      const transcript = `$ ${command.text}\n${job.output}`;
      expect.soft(result, transcript).toBe(isServer ? true : command.status);
      const quote = requote === undefined ? command.output : updateQuote(command.output, job.output);
      expect.soft(missingOutput(quote, job.output), transcript).toBeUndefined();
      text = text.replace(command.output, () => quote);
    }
    if (text !== block.text) requote?.(block, text);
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
