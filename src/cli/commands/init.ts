import process from "node:process";
import { printableLines } from "../../engine/narration/text.ts";
import type { DetectedOperator } from "../../init/operator.ts";
import { hostsFor } from "../../init/render.ts";
import type { DetectedService } from "../../init/service.ts";
import { writeFirstSimulation, writeOperatorSimulation } from "../../init/simulation.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** Writes a starter simulation for the project in the current directory. */
export async function initCommand(given: string | undefined): Promise<ExitStatus> {
  const written = writeOperatorSimulation(given);
  const lines = written === null ? await initService(given) : describeOperator(written.file, written.operator);
  process.stdout.write(`${printableLines(lines.join("\n"))}\n`);
  return EXIT.holds;
}

function describeOperator(
  file: string,
  { program, others, manifests, hasSamples, usesExec }: DetectedOperator,
): readonly string[] {
  return [
    `Wrote ${file}: the operator in ${program === "." ? "this folder" : program}.`,
    ...(manifests.length === 0 ? [] : [`  Manifests: ${manifests.join(", ")}`]),
    ...(others.length === 0 ? [] : [`  Other programs: npx seatrial init ${others.join(" | ")}`]),
    "",
    "What next:",
    ...(manifests.length > 0 ? [] : ["  Name its definitions, roles and Deployment in `manifests`."]),
    ...(hasSamples ? [] : ["  Put a custom resource into `manifests` or `resources`."]),
    ...(usesExec ? ["  The operator runs commands in pods. Give their output in `exec`."] : []),
    `  Run it: npx seatrial run ${file}. The first build takes several minutes.`,
    "  All options: node_modules/seatrial/docs/operator-setup.md",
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
    ...service.missingSteps.map((step) => `  ${step}`),
    `  Run it: npx seatrial run ${file} --runs 100${isTest ? ", or npx vitest" : ""}`,
    "  Then change the clients' requests in it, and add the invariants of your service.",
    "  All options: node_modules/seatrial/docs/programs.md",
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
