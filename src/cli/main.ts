import { writeSync } from "node:fs";
import process from "node:process";
import { CommanderError } from "commander";
import { errorNameOf, isConditionError } from "../engine/harness/run/condition-error.ts";
import { knownSecrets } from "../engine/narration/known-secrets.ts";
import { printableLines } from "../engine/narration/text.ts";
import { enterScope } from "../engine/simulator/scope/index.ts";
import { NoCacheError } from "../os/cache-directory.ts";
import { onExitCall } from "../os/exit-call.mjs";
import { startHeartbeat } from "../os/heartbeat.ts";
import { claimProcess } from "../os/own-process.mjs";
import { endWithPackageManager } from "../os/parent.ts";
import { UsageError } from "../runner/files/usage-error.ts";
import { withSourcePlaces } from "../runner/loader/chunk-places.ts";
import { firstStatusOf } from "./announce.ts";
import { EXIT, type ExitStatus } from "./exit.ts";
import { createProgram } from "./program.ts";
import { setResultsAside } from "./stale-results.ts";

/** The commands that wait for requests. Their silence is no phase of work. */
const SERVERS = ["serve", "worker"];

/** The commands that run models without `runSuites`, which looks for ignored edits itself. */
const OUTSIDE_CAMPAIGNS = ["replay", "bisect", "worker", "bugs", "serve", "check", "play", "schedule"];

/** The commands that run users' simulations. */
const WITH_SIMULATIONS = ["run", "replay", "verify", "mutate", "bugs", "bisect", "worker", "init"];

/**
 * Runs the command line.
 *
 * @param args the arguments after the program's name
 * @param ownsProcess whether the process runs nothing else, so that the command may start a heartbeat and tune V8
 * @returns the exit status
 */
export async function main(args: readonly string[], ownsProcess = false): Promise<ExitStatus> {
  if (ownsProcess) {
    claimProcess();
    endWithPackageManager();
    // This thread loads the user's files, and the status of their call could look like a pass.
    onExitCall((message) => {
      writeSync(2, `${printableLines(message)}\n`);
      process.exitCode = args[0] === "bisect" ? EXIT.stopBisecting : EXIT.usage;
    });
  }
  const status = await runCommandLine(args, ownsProcess);
  return args[0] === "bisect" && (status === EXIT.usage || status === EXIT.fault) ? EXIT.stopBisecting : status;
}

async function runCommandLine(args: readonly string[], ownsProcess: boolean): Promise<ExitStatus> {
  for (const stream of [process.stdout, process.stderr])
    if (!stream.listeners("error").includes(ignoreClosedPipe)) stream.on("error", ignoreClosedPipe);
  let status: ExitStatus = EXIT.holds;
  const program = createProgram((exitStatus) => {
    status = exitStatus;
  });
  if (ownsProcess)
    program.hook("preAction", (_root, command) => {
      const { debug, breakAt } = command.opts();
      // A debugger may hold the command for any length of time.
      const isDebugged =
        debug || breakAt !== undefined || process.execArgv.some((flag) => flag.startsWith("--inspect"));
      if (!isDebugged && !SERVERS.includes(command.name())) startHeartbeat(firstStatusOf(command.name()));
    });
  let leaveScope = () => {};
  program.hook("preAction", async (_root, command) => {
    if (WITH_SIMULATIONS.includes(command.name())) leaveScope = enterCommandScope();
    if (OUTSIDE_CAMPAIGNS.includes(command.name()))
      (await import("../runner/loader/edited-sources.ts")).refuseIgnoredEdits();
  });
  const settleResults = setResultsAside(program, args);
  let hasPassed = false;
  try {
    await program.parseAsync(args, { from: "user" });
    hasPassed = status === EXIT.holds;
    return status;
  } catch (error) {
    hasPassed = error instanceof CommanderError && error.exitCode === 0;
    if (error instanceof CommanderError) return hasPassed ? EXIT.holds : EXIT.usage;
    if (error instanceof UsageError || error instanceof NoCacheError) {
      printError(error.message);
      return EXIT.usage;
    }
    if (errorNameOf(error) === "FixError") {
      printError(`Undecided: ${(error as Error).message}`);
      return EXIT.undecided;
    }
    // Generating a scenario runs the user's code once without faults, so a mistake in that code can end up here.
    if (error instanceof Error && isConditionError({ errorName: errorNameOf(error), message: error.message })) {
      printError(error.stack ?? error.message);
      return EXIT.usage;
    }
    printError(`seatrial: internal error:\n${(error as Error)?.stack ?? String(error)}`);
    return EXIT.fault;
  } finally {
    leaveScope();
    settleResults(hasPassed);
  }
}

/** This thread loads the user's files, and may run their programs, so its errors may quote a secret. */
function printError(text: string): void {
  process.stderr.write(`${printableLines(knownSecrets.text(withSourcePlaces(text)))}\n`);
}

/**
 * Ignores EPIPE errors, because the reader may close the pipe early, as in `seatrial replay FILE | head`. The exit
 * status still reflects the verdict.
 */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
}

/** A worker keeps the time zone that it has first used, so this must happen before any worker starts. */
function enterCommandScope(): () => void {
  try {
    return enterScope();
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}
