import process from "node:process";
import { type PlayCommandOptions, writePlayPage } from "../../kubernetes/play/pages/standalone.ts";
import { displayPath } from "../../os/files.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** Writes a page with an interactive cluster. */
export async function playCommand(paths: readonly string[], options: PlayCommandOptions): Promise<ExitStatus> {
  await writePlayPage(paths, options, (line) => process.stderr.write(`${line}\n`));
  process.stdout.write(`Open it in a browser: ${displayPath(options.html)}\n`);
  if (options.open === true) await (await import("open")).default(options.html);
  return EXIT.holds;
}
