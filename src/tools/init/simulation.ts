import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import process from "node:process";
import { displayPath } from "../../cluster/manifests/files.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { type DetectedService, detectServices, inspectProgram, type PackageJson, type Route } from "./service.ts";

/**
 * Writes a first simulation for the project in the current directory.
 *
 * @param given the main file of the program; by default, the project's first service
 */
export async function writeFirstSimulation(given: string | undefined) {
  const manifest = readPackageJson();
  const [service, ...others] = given === undefined ? await detectServices(".", manifest) : [await serviceAt(given)];
  if (service === undefined)
    throw new UsageError(
      "No file of this project seems to start a server.",
      "  If one does, or if a program runs without: npx seatrial init FILE",
      "  For a protocol that you write as a pure machine: node_modules/seatrial/docs/simulate.md",
    );
  const name = nameOf(given === undefined ? manifest : {}, service);
  const packages = { ...manifest.dependencies, ...manifest.devDependencies };
  const isTest = packages["vitest"] !== undefined;
  const isTyped = /\.[cm]?ts$/.test(service.file) || packages["typescript"] !== undefined;
  const folder = isTest ? (["test", "tests"].find((path) => existsSync(path)) ?? "") : "";
  // It is an ES module, also in a project of CommonJS.
  const extension = `${manifest.type === "module" ? "" : "m"}${isTyped ? "ts" : "js"}`;
  const file = join(folder, `${name}.simulation${isTest ? ".test" : ""}.${extension}`);
  if (existsSync(file)) throw new UsageError(`${file} exists, and is left as it is: npx seatrial run ${file}`);
  writeFileSync(file, renderSimulation(service, name, file, isTest));
  return { file, isTest, program: service.file, others: others.map((other) => other.file) };
}

/** The name of the package without its scope, or that of the file. */
function nameOf({ name = "" }: PackageJson, { file }: DetectedService): string {
  const plain = /^(?:@[^/]*\/)?([\w.-]*[a-z0-9][\w.-]*)$/i.exec(name)?.[1];
  return plain ?? basename(file).replace(/(?<=.)\..*$/, "");
}

function readPackageJson(): PackageJson {
  if (!existsSync("package.json"))
    throw new UsageError(
      `${process.cwd()} has no package.json: go to the folder of your project, or make one with npm init`,
    );
  try {
    return JSON.parse(readFileSync("package.json", "utf8")) as PackageJson;
  } catch (error) {
    throw new UsageError(`package.json: ${(error as Error).message}`);
  }
}

async function serviceAt(given: string): Promise<DetectedService> {
  if (statSync(given, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(`${given}: there is no such file`);
  return inspectProgram(".", displayPath(given)).catch(({ message }: Error) => {
    throw new UsageError(`${given}: cannot be read as a program: ${message}`);
  });
}

function renderSimulation(
  { file: program, listens, routes, variables }: DetectedService,
  name: string,
  file: string,
  isTest: boolean,
): string {
  const path = relative(dirname(file), program);
  const url = path.startsWith(".") ? path : `./${path}`;
  const reading = routes.find(({ method, path }) => method === "GET" && !path.includes(":")) ?? {
    method: "GET",
    path: "/",
  };
  const asked = routes.find(({ method }) => method !== "GET" && method !== "DELETE") ?? routes[0] ?? POST;
  const clients = [
    "  // The n-th request of the clients. Requests that change something find more bugs.",
    `  request: ${requestOf(asked)},`,
    "  // Every host gets this request when the faults are over. The answer is in `state.seen`.",
    `  probe: { path: ${JSON.stringify(reading.path)} },`,
  ];
  const property = [
    '    eventually("every host answers", (hosts) =>',
    '      hosts.every(({ state }) => state.seen !== null && "status" in state.seen && state.seen.status < 500),',
    "    ),",
  ];
  const lines = [
    `import { ${listens ? "eventually, " : ""}simulate } from "seatrial${isTest ? "/vitest" : ""}";`,
    "",
    `// npx seatrial run ${file}`,
    `simulate(${JSON.stringify(name)}, {`,
    `  program: new URL(${JSON.stringify(url)}, import.meta.url),`,
    "  // They are called n1, n2 and n3. PEERS has all names, with commas between them.",
    "  nodes: 3,",
    ...(variables.length === 0 ? [] : [`  // It reads ${variables.join(", ")}.`, "  env: () => ({}),"]),
    ...(listens ? clients : []),
    "  // No host may end by itself. Add invariants with `always`, and liveness properties with `eventually`. A condition",
    "  // returns true, or a sentence that says what is wrong. `state.exports` has the exports of the main module.",
    ...(listens ? ["  properties: [", ...property, "  ],"] : ["  properties: [],"]),
    "});",
  ];
  return `${lines.join("\n")}\n`;
}

/** Asked of a service that names no routes. */
const POST: Route = { method: "POST", path: "/" };

function requestOf({ method, path }: Route): string {
  const filled = path.replace(/:\w+\??/g, "$${n % 3}");
  const isSame = filled === path;
  const text = isSame ? JSON.stringify(path) : `\`${filled}\``;
  if (method === "GET") return `(${isSame ? "" : "n"}) => ({ path: ${text} })`;
  return `(n) => ({ method: "${method}", path: ${text}, body: { value: n } })`;
}
