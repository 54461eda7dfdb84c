import process from "node:process";
import { writeFirstSimulation } from "../../tools/init/simulation.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** Writes a first simulation for the project in the current directory. */
export async function initCommand(given: string | undefined): Promise<ExitStatus> {
  const { file, isTest, program, others } = await writeFirstSimulation(given);
  const lines = [
    `Wrote ${file}: ${program} on three hosts, which crash and are cut off from each other.`,
    ...(others.length === 0 ? [] : [`  Other programs: npx seatrial init ${others.join(" | ")}`]),
    "",
    "What next:",
    `  Run it: npx seatrial run ${file} --runs 100${isTest ? ", or npx vitest" : ""}`,
    "  Then change the clients' requests in it, and add the invariants of your service.",
    "  All options: node_modules/seatrial/docs/programs.md",
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  return EXIT.holds;
}
