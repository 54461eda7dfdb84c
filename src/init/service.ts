import { basename, dirname } from "node:path";
import {
  type Databases,
  findDatabases,
  findMigrations,
  type Migrations,
  prismaSchemaOf,
  type SetupProgram,
} from "./databases.ts";
import { chooseEnvironment, type Environment, SYNCHRONIZE } from "./environment.ts";
import { onlyExports } from "./exports-only.ts";
import { findLogin, type Login } from "./login.ts";
import { findMissingSteps, findUnsupported } from "./obstacles.ts";
import { join, relative } from "./paths.ts";
import { type PackageJson, Project } from "./project.ts";
import type { Route } from "./route.ts";
import { type Autoloaded, findRoutes } from "./routes.ts";
import { binOf, type Launch, launchesOf, sourceOf, startCommands } from "./scripts.ts";
import { readSources, type Sources } from "./sources.ts";
import { withTableBodies } from "./tables.ts";
import { findVariables } from "./variables.ts";
import { findWorkers, type Worker } from "./workers.ts";

/** A program detected in a project, with everything that the project's files reveal about it. */
export interface DetectedService {
  /** The program's main file, relative to the project. */
  readonly file: string;
  /** The command that runs the program: its main file itself, or a tool such as fastify-cli. */
  readonly start: SetupProgram;
  /** The program's own source files. */
  readonly parts: readonly string[];
  /** Whether the program listens for clients. */
  readonly listens: boolean;
  /** Whether the main file seems to be a library: no script starts it, it has no routes, and it only exports. */
  readonly isLibrary?: boolean;
  /** The program's routes, in the order in which it adds them. */
  readonly routes: readonly Route[];
  /** How a client registers and logs in. Null if the program has no routes for that. */
  readonly login: Login | null;
  readonly environment: Environment;
  readonly databases: Databases;
  readonly workers: readonly Worker[];
  /** How the program's tables are created. Null if it does not use Postgres. */
  readonly migrations: Migrations | null;
  /** A sentence for each step that the project needs before it can start. */
  readonly missingSteps: readonly string[];
  /** A sentence for each part that cannot be simulated. */
  readonly unsupported: readonly string[];
}

export const LISTENS =
  /\.listen\s*\(|\bserve\s*\(|\bnew (?:WebSocketServer|WebSocket\.Server|Server)\s*\(\s*(?:\d|\{[^}]*\bport\b)|\bHapi\.server\(/;
const CODE = /\.[cm]?[jt]s$/;
const NO_PROGRAM = /\.(d|test|spec|config|simulation|min|bundle)\.[cm]?[jt]s$/;
const FOR_BROWSERS = /(^|\/)(static|public|assets|vendor|wwwroot|bower_components)\//;
const USUAL_NAMES = ["server", "index", "main", "app"];

const launchesIn = (project: Project) => startCommands(project).flatMap((command) => launchesOf(project, command));

/**
 * Returns the programs of a project that listen for clients, the best candidate first: those that its scripts start,
 * then its main file, its commands, and all others. If no program listens, returns the programs that its scripts start.
 *
 * @param directory the project's directory
 * @throws Error with the file and line that cannot be parsed, if the file is part of a program that the scripts start
 */
export async function detectServices(directory: string, manifest: PackageJson): Promise<readonly DetectedService[]> {
  const project = new Project(directory, manifest);
  const launches = launchesIn(project);
  const { bin = {} } = manifest;
  const commands = typeof bin === "string" ? [bin] : Object.values(bin ?? {});
  const ofCommands = commands.map((path) => sourceOf(project, String(path)));
  const main = sourceOf(project, manifest.main ?? ".");
  const commandsGoFirst = commands.length > 0 && main !== null && (await startsNothing(project, main));
  const named = [
    ...launches.map(({ file }) => file),
    ...(commandsGoFirst ? ofCommands : []),
    main,
    sourceOf(project, "bin/www"),
    ...ofCommands,
  ];
  const found: DetectedService[] = [];
  const seen = new Set<string | null>([null]);
  for (const file of new Set([...named, ...filesThatListen(project)])) {
    const service = seen.has(file) ? null : await inspect(project, file!, launches).catch(() => null);
    if (service?.listens !== true) continue;
    // The others are parts of this one, unless they start by themselves.
    for (const part of service.parts) seen.add(part);
    found.push(service);
  }
  const [first] = launches;
  return found.length > 0 || first === undefined ? found : [await inspect(project, first.file, launches)];
}

/** Whether a file only has exports, so that another program must start its server. */
function startsNothing(project: Project, file: string): Promise<boolean> {
  return readSources(project, [file]).then(
    (sources) => onlyExports(sources, LISTENS),
    () => false,
  );
}

/**
 * Finds the routes, environment and databases of a program.
 *
 * @throws Error with the file and line that cannot be parsed
 */
export function inspectProgram(directory: string, file: string): Promise<DetectedService> {
  const project = new Project(directory);
  return inspect(project, file, launchesIn(project));
}

async function inspect(project: Project, file: string, launches: readonly Launch[]): Promise<DetectedService> {
  const imported = await readSources(project, [file]);
  const autoloaded = autoloadedBy(project, imported);
  const sources =
    autoloaded.length === 0 ? imported : await readSources(project, [file, ...autoloaded.map((one) => one.file)]);
  const texts = [...sources.files.values()].map(({ text }) => text);
  const databases = findDatabases(project, sources);
  let migrations = databases.postgres === null ? null : findMigrations(project, sources);
  const { workers, missingSteps } = findWorkers(project, file, databases);

  // Configuration is often loaded by a computed path.
  const settings = [
    ...(migrations?.kind === "program" ? migrations.config : []),
    ...project.find(/^((src|server)\/)?config\/[^/]*\.[cm]?[jt]s$/),
  ];
  const more = await readSources(project, [...settings, ...workers.map((one) => one.file)]).catch(() => sources);
  const variables = findVariables(new Map([...sources.files, ...more.files]).values());
  for (const [, name] of project.text(prismaSchemaOf(project) ?? "").matchAll(/\benv\("(\w+)"\)/g))
    variables.set(name!, { need: "required", schema: "" });
  if (migrations?.kind === "program" && migrations.needs === "node-pg-migrate")
    variables.set("DATABASE_URL", { need: "required", schema: "" });

  const launch = launches.find((one) => one.file === file);
  const fixed = new Map(launch?.command.env);
  // A primary process would start workers, which cannot be simulated. With this variable, the program is a worker.
  if (sources.packages.has("cluster")) fixed.set("NODE_UNIQUE_ID", "1");
  // The package config loads the file that NODE_ENV names.
  const hasSettings = (name: string) => project.find(new RegExp(`^config/${name}\\.\\w+$`)).length > 0;
  if (sources.packages.has("config") && hasSettings("production") && !hasSettings("(default|development)"))
    fixed.set("NODE_ENV", "production");
  let environment = chooseEnvironment(project, variables, databases, fixed, texts.join("\n"));
  const synchronize = [...environment.values.keys(), ...variables.keys()].find((name) => SYNCHRONIZE.test(name));
  if (synchronize !== undefined && migrations !== null) {
    // Either the ORM or the migrations create the tables: the second one would find them there.
    const isOn = environment.values.get(synchronize) === "true" || /self|none/.test(migrations.kind);
    if (isOn) {
      migrations = { kind: "self" };
      environment = { ...environment, values: new Map(environment.values).set(synchronize, "true") };
    }
  }
  const isPlugin = launch?.command.words.join(" ").includes("fastify start") === true;
  const routes = withTableBodies(project, findRoutes(sources, environment.values, autoloaded));
  return {
    file,
    start: isPlugin
      ? { program: binOf(project, "fastify-cli", "cli.js"), args: ["start", file] }
      : { program: file, args: launch?.args ?? [] },
    parts: [...sources.files.keys()],
    listens: isPlugin || texts.some((text) => LISTENS.test(text)),
    isLibrary: launch === undefined && routes.length === 0 && onlyExports(sources, LISTENS),
    routes,
    login: findLogin(routes, texts.join("\n")),
    environment,
    databases,
    workers,
    migrations,
    missingSteps: [...findMissingSteps(project, sources, migrations), ...missingSteps],
    unsupported: findUnsupported(project, sources),
  };
}

/** The files in the folders that @fastify/autoload is given. */
function autoloadedBy(project: Project, { files }: Sources): readonly Autoloaded[] {
  const calls =
    /register\(\s*\w*autoload\w*\s*,\s*\{[^}]*?\bdir:(?:(?!\w:).)*["'`/]([\w-]+)\/?["'`]([\s\S]*?)\}\s*\)/gi;
  return [...files.values()].flatMap(({ path, text }) =>
    [...text.matchAll(calls)].flatMap(([, name, options]) => {
      const inside = project.find(CODE).filter((one) => `/${one}`.includes(`/${name}/`) && !NO_PROGRAM.test(one));
      const near = inside.filter((one) => one.startsWith(`${join(dirname(path), name!)}/`));
      const base = /prefix:\s*["'`]([^"'`]*)/.exec(options!)?.[1] ?? "";
      return (near.length > 0 ? near : inside).map((file) => {
        const folders = relative(
          `/${file}`.slice(0, `/${file}`.indexOf(`/${name}/`) + name!.length + 1),
          dirname(`/${file}`),
        );
        return {
          file,
          prefix: `${base}/${/dirNameRoutePrefix:\s*false/.test(options!) ? "" : folders.replace(/(^|\/)_/g, "$1:")}`,
        };
      });
    }),
  );
}

/**
 * Returns the files whose code listens for clients. Files nearer to the project root, and those with the usual names,
 * come first.
 */
function filesThatListen(project: Project): readonly string[] {
  const files = project
    .find(CODE)
    .filter((path) => !NO_PROGRAM.test(path) && !FOR_BROWSERS.test(path) && LISTENS.test(project.text(path)));
  const rank = (path: string) => {
    const usual = USUAL_NAMES.indexOf(basename(path).replace(/\..*/, ""));
    return [dirname(path).split("/").length, usual < 0 ? USUAL_NAMES.length : usual] as const;
  };
  return files.sort((a, b) => rank(a)[0] - rank(b)[0] || rank(a)[1] - rank(b)[1] || (a < b ? -1 : 1));
}
