// npx tsx examples/packages/compare.ts [NAME…]: compares each program's output in Node and in the simulator.
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { basename } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { runStandalone } from "../../src/programs/sandbox/node/standalone.ts";

const folder = fileURLToPath(new URL("./programs/", import.meta.url));
const wanted = process.argv.slice(2);
const programs = readdirSync(folder)
  .filter((file) => file.endsWith(".mjs"))
  .filter((file) => wanted.length === 0 || wanted.includes(basename(file, ".mjs")));
let differing = 0;
for (const file of programs) {
  const inNode = spawnSync(process.execPath, [folder + file], { encoding: "utf8", timeout: 20_000 });
  const simulated = runStandalone(folder + file);
  const { obstacle } = simulated;
  const isSame = simulated.printed === inNode.stdout && simulated.exitCode === inNode.status && obstacle === null;
  if (!isSame) differing++;
  console.log(`${isSame ? "same   " : "DIFFERS"} ${basename(file, ".mjs")}`);
  if (!isSame) console.log(`in Node:\n${inNode.stdout}${inNode.stderr}\nsimulated:\n${simulated.printed}`);
  if (obstacle !== null) console.log(obstacle);
}
console.log(`${programs.length - differing} of ${programs.length} programs do the same in both`);
process.exit(differing === 0 && programs.length > 0 ? 0 : 1);
