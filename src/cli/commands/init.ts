import { join } from "node:path";
import process from "node:process";
import { printableLines } from "../../engine/narration/text.ts";
import { warningsOnWorkload } from "../../init/clients.ts";
import { isGoPath, isGoProject } from "../../init/go/language.ts";
import type { DetectedGoProgram, DetectedOperator, DetectedServer } from "../../init/go/project.ts";
import { hostsFor } from "../../init/render.ts";
import type { DetectedService } from "../../init/service.ts";
import { hasNodeService, writeFirstSimulation } from "../../init/simulation.ts";
import { displayPath } from "../../os/files.ts";
import { commandName } from "../../runner/command-name.ts";
import { PROJECT_ROOT } from "../../runner/loader/project.ts";
import { UsageError } from "../../runner/loader/usage-error.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** Writes a starter simulation for the project in the current directory. */
export async function initCommand(given: string | undefined): Promise<ExitStatus> {
  const isGo = given === undefined ? isGoProject(".") || !(await hasNodeService()) : isGoPath(given);
  const detected = isGo ? (await import("../../init/go/project.ts")).detectGoProgram(".", given) : null;
  if (detected === null && given === undefined && isGoProject("."))
    throw new UsageError("This project has no main package.");
  const lines = await (detected === null ? initService(given) : initGo(detected));
  process.stdout.write(`${printableLines(lines.join("\n"))}\n`);
  return EXIT.holds;
}

async function initGo(detected: DetectedGoProgram): Promise<readonly string[]> {
  const { writeGoSimulation } = await import("../../init/go/simulation.ts");
  const { kind, program, others } = detected;
  const { file, test, note } = writeGoSimulation(detected);
  const command = commandName();
  const [found, steps] = detected.kind === "operator" ? describeOperator(detected) : describeServer(detected);
  return [
    `Wrote ${file}: the ${kind} in ${program === "." ? "this folder" : program}.`,
    ...found.map((line) => `  ${line}`),
    ...(others.length === 0 ? [] : [`  Other programs: ${command} init ${others.join(" | ")}`]),
    ...(test === null ? [] : [`Wrote ${test}: go test runs the regressions that you save.`]),
    ...(note === undefined ? [] : [note]),
    ...section("What next:", [
      ...steps,
      `Run it: ${command} run ${file} --time 2m. The first build may take several minutes.`,
      ...stepsForCi(command, file),
      `All options: ${displayPath(join(PROJECT_ROOT, "docs/reference/simulation-file.md"))}`,
    ]),
  ];
}

/** The commands of the workflow in docs/guides/ci.md. They lack `mutate`, because programs cannot be mutated. */
function stepsForCi(command: string, file: string): readonly string[] {
  const run = `${command} run ${file} --seed 1 --runs 200 --min-coverage properties=100`;
  return [
    `Once it holds, record a baseline and commit it: ${run} --json baseline/run.json`,
    `In CI, also fail if the test becomes weaker: ${run} --baseline baseline/run.json`,
  ];
}

/** The lines about what was found, and those about what the user has to do. */
type Description = readonly [found: readonly string[], steps: readonly string[]];

function describeOperator({
  installation: { paths, problem },
  hasDeployment,
  samples,
  usesExec,
}: DetectedOperator): Description {
  const { origins, refusals, areMadeUp, hasSnippets } = samples;
  const found = [
    ...(paths.length === 0 ? [] : [`Manifests: ${paths.join(", ")}`]),
    ...(origins.length === 0 ? [] : [`Samples: ${origins.join(", ")}`]),
    ...refusals.map((refusal) => `Left out as invalid: ${refusal}`),
  ];
  const steps = [
    problem !== null && `Make the manifests readable: ${problem}`,
    problem === null &&
      !hasDeployment &&
      "No Deployment was found, so the operator has all rights. Give its flags in `args`.",
    origins.length === 0 && "Put an object that the operator acts on into `samples`.",
    hasSnippets && "Check the samples from the documentation, which may have placeholders or need other objects.",
    areMadeUp &&
      origins.length > 0 &&
      "The samples are made up. Check that they have the annotations or labels that the operator looks for.",
    usesExec && "The operator runs commands in pods. Give their output in `exec`.",
  ];
  return [found, steps.filter((step) => step !== false)];
}

function describeServer({ nodes, hosts, args: common, routes: { all, keyValue } }: DetectedServer): Description {
  const args = common.length > 0 ? common : (hosts["n1"]?.args ?? []);
  const found = [
    `Hosts: ${nodes}`,
    ...(args.length === 0 ? [] : [`Flags: ${args.join(" ")}`]),
    `Routes: ${all.length || "none found"}`,
  ];
  const requests =
    keyValue === null
      ? "Describe its requests in `keyValue` or `requests`."
      : "Check the requests in `keyValue`, which are guessed.";
  return [
    found,
    [
      args.length === 0 ? "Give its command line in `args`, if it needs one." : "Check `args`, which are guessed.",
      requests,
    ],
  ];
}

async function initService(given: string | undefined): Promise<readonly string[]> {
  const { file, isTest, service, others } = await writeFirstSimulation(given);
  const hosts =
    hostsFor(service) === 1
      ? "one host, which crashes and is cut off"
      : "three hosts, which crash and are cut off from each other";
  return [
    `Wrote ${file}: ${service.file} on ${hosts}.`,
    ...describe(service).map((line) => `  ${line}`),
    ...(others.length === 0 ? [] : [`  Other programs: npx seatrial init ${others.join(" | ")}`]),
    ...section("Cannot be simulated:", service.unsupported),
    "",
    "What next:",
    ...[...service.missingSteps, ...warningsOnWorkload(service.routes, service.login)].map((step) => `  ${step}`),
    `  Run it: npx seatrial run ${file} --runs 100${isTest ? ", or npx vitest" : ""}`,
    "  Then change the clients' requests in it, and add the invariants of your service.",
    ...stepsForCi("npx seatrial", file).map((step) => `  ${step}`),
    "  All options: node_modules/seatrial/docs/guides/programs.md",
  ];
}

const section = (heading: string, lines: readonly string[]) =>
  lines.length === 0 ? [] : ["", heading, ...lines.map((line) => `  ${line}`)];

function describe({ databases, migrations, routes, environment, listens, login }: DetectedService): readonly string[] {
  const tables =
    migrations?.kind === "sql"
      ? `, with the tables of ${migrations.paths.join(", ")}`
      : migrations?.kind === "program"
        ? `, migrated by ${migrations.needs ?? migrations.setup.program}`
        : migrations?.kind === "self"
          ? ", migrated by the program itself"
          : "";
  const guarded = routes.filter(({ needsLogin }) => needsLogin).length;
  return [
    ...(databases.postgres === null ? [] : [`Postgres: ${databases.postgres}:5432${tables}`]),
    ...(databases.redis === null ? [] : [`Redis: ${databases.redis}:6379`]),
    ...(environment.values.size === 0
      ? []
      : [`Environment variables: ${environment.values.size}, with made-up secrets`]),
    ...(routes.length > 0
      ? [`Routes: ${routes.length}${guarded === 0 ? "" : `, ${guarded} of them behind a login`}`]
      : listens
        ? ["Routes: none found. Clients only ask for /, until you put your own into `request`"]
        : []),
    ...(login === null ? [] : [`Clients register at ${login.register.path}, and log in`]),
  ];
}
