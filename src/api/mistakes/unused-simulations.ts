/** Fails a test or a script that defines a simulation and then does nothing with it. */
import type * as Vitest from "vitest";
import { loadingState, type Place } from "../../engine/harness/suite/registry.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { printable } from "../../engine/narration/text.ts";
import { currentTestFile, worker } from "./current-test.ts";

const TEST_FILE = /\.(?:test|spec)\.\w+$/;

interface Watched {
  readonly message: string;
  isUsed: boolean;
}

const untilExit: Watched[] = [];

/**
 * Reports a simulation of which nobody has read any field by the end of its test, its test file or the process. A
 * module that is merely imported is left alone, because its importer may only want the machine.
 *
 * @param isTest whether the simulation comes from `seatrial/vitest`
 */
export function expectUse(suite: AnySuite, { file, line }: Place, isTest: boolean): void {
  if (loadingState() === "loading" || globalThis.process?.getBuiltinModule === undefined) return;
  const watch = (advice: string) =>
    watchFields(
      suite,
      printable(`${file}:${line}: the simulation ${JSON.stringify(suite.summary)} never ran: ${advice}`),
    );
  const testFile = currentTestFile();
  if (testFile !== undefined) {
    const advice = 'import simulate from "seatrial/vitest", and call it outside any test';
    if (!isTest) expectUseInVitest(() => watch(advice), isSameFile(file, testFile));
  } else if (loadingState() === "done")
    expectUseBeforeExit(watch("it was defined after its module had loaded; await the function that defines it"));
  else if (isTest || TEST_FILE.test(file) || isMainScript(file))
    expectUseBeforeExit(watch(`run it with ${isTest ? "npx vitest run, or with " : ""}npx seatrial run ${file}`));
}

function expectUseInVitest(watch: () => Watched, isInTestFile: boolean): void {
  const { __vitest_index__: vitest, __vitest_worker__: state } = worker;
  const task = state?.current;
  if (task?.type === "test") {
    const watched = watch();
    task.context.onTestFinished(() => {
      // A test with assertions of its own may only want to know whether the options are valid.
      const hasAsserted = [vitest?.expect, task.context.expect].some((one) => one?.getState().assertionCalls);
      if (!watched.isUsed && !hasAsserted && task.result?.state === "pass") throw new Error(watched.message);
    });
  } else if (isInTestFile) {
    const watched = watch();
    vitest?.afterAll(() => {
      // A test that was skipped or has failed might have used the simulation.
      const group = state?.current;
      if (!watched.isUsed && group !== undefined && hasPassed(group.file)) throw new Error(watched.message);
    });
  }
}

function hasPassed(task: Vitest.RunnerTask): boolean {
  return task.type === "test" ? task.result?.state === "pass" : task.tasks.every(hasPassed);
}

function expectUseBeforeExit(watched: Watched): void {
  if (untilExit.push(watched) > 1) return;
  process.once("exit", (status) => {
    // A script may choose one of several simulations.
    if (status !== 0 || untilExit.some(({ isUsed }) => isUsed)) return;
    for (const { message } of untilExit) process.stderr.write(`seatrial: ${message}\n`);
    process.exitCode = 2;
  });
}

/** Notices the first access to a field of a suite. From then on, its fields are plain again. */
function watchFields(suite: AnySuite, message: string): Watched {
  const watched = { message, isUsed: false };
  const plain = Object.getOwnPropertyDescriptors(suite);
  const restore = () => {
    watched.isUsed = true;
    return Object.defineProperties(Object.isSealed(suite) ? {} : suite, plain);
  };
  for (const key of Object.keys(plain))
    Object.defineProperty(suite, key, {
      get: () => Reflect.get(restore(), key),
      set: (value) => Reflect.set(restore(), key, value),
    });
  return watched;
}

function isMainScript(file: string): boolean {
  return process.argv[1] !== undefined && isSameFile(file, process.argv[1]);
}

function isSameFile(one: string, other: string): boolean {
  const { existsSync, realpathSync } = process.getBuiltinModule("node:fs");
  return existsSync(one) && existsSync(other) && realpathSync(one) === realpathSync(other);
}
