// Finds out which programs a project's scripts start.

import { split } from "shlex";
import { join, relative, resolve } from "./paths.ts";
import type { Project } from "./project.ts";

/** A single shell command in a project's script. */
export interface Command {
  readonly words: readonly string[];
  /** The folder in which the command runs, relative to the project. */
  readonly folder: string;
  /** The environment variables that the script sets for the command. */
  readonly env: ReadonlyMap<string, string>;
}

/** The scripts that start a service, the best first. */
const START_SCRIPTS = /^(start|serve|server|dev)(:(dev|prod|production|server|api))?$|^dev-server$/;
const EXTENSIONS = [".ts", ".mts", ".cts", ".js", ".mjs", ".cjs"];

export function wordsOf(line: string): readonly string[] {
  try {
    return split(line);
  } catch {
    return line.split(/\s+/);
  }
}

/** Splits a shell line into commands, including the commands of the package scripts that it runs. */
export function commandsOf(
  project: Project,
  line: string,
  outer?: Omit<Command, "words">,
  depth = 0,
): readonly Command[] {
  const { scripts = {} } = project.manifest;
  let folder = outer?.folder ?? "";
  const env = new Map(outer?.env);
  return String(line)
    .split(/&&|\|\||[;|&]/)
    .flatMap((part) => {
      const words = wordsOf(part).filter((word) => {
        const [, name, value] = /^([A-Z_][A-Z\d_]*)=(.*)$/s.exec(word) ?? [];
        if (name !== undefined) env.set(name, value!);
        return name === undefined;
      });
      if (words[0] === "cd") folder = join(folder, words[1] ?? "");
      const command = { words, folder, env: new Map(env) };
      if (depth === 4) return [command];
      const runner = words.findIndex((word) => /^(npm|yarn|pnpm|bun)$/.test(word));
      const [name = "", ...rest] = words.slice(runner + 1).filter((word) => word !== "run" && word !== "--");
      if (runner !== -1 && Object.hasOwn(scripts, name))
        return commandsOf(project, [scripts[name], ...rest].join(" "), command, depth + 1);
      // `concurrently` and `nodemon --exec` take whole commands as arguments.
      const quoted = words.filter((word) => word.includes(" "));
      return [command, ...quoted.flatMap((word) => commandsOf(project, word, command, depth + 1))];
    });
}

/** The commands that start the project, the best first: those of its scripts, its Procfile and its Dockerfile. */
export function startCommands(project: Project): readonly Command[] {
  const { scripts = {} } = project.manifest;
  const names = Object.keys(scripts).filter((name) => START_SCRIPTS.test(name));
  const lines = [
    ...names.sort((a, b) => Number(b === "start") - Number(a === "start")).map((name) => scripts[name]!),
    project.data<{ exec: string }>("nodemon.json").exec ?? "",
    /^web:(.*)/m.exec(project.text("Procfile"))?.[1] ?? "",
  ];
  return [...lines.flatMap((line) => commandsOf(project, line)), ...imageCommands(project)];
}

/** The commands that the project's Dockerfile starts. */
export function imageCommands(project: Project): readonly Command[] {
  const lines = project.text("Dockerfile").matchAll(/^(?:CMD|ENTRYPOINT)\s(.*)/gm);
  return [...lines].flatMap(([, line]) => commandsOf(project, line!.replace(/[[\]",]/g, " ")));
}

/**
 * Returns the source file for a path from a script or package.json, or null. The path may name the compiled file, or
 * omit the extension.
 */
export function sourceOf(project: Project, path: string): string | null {
  const named = relative(project.root, resolve(project.root, path));
  const plain = named.replace(/\.[cm]?js$/, "");
  const [, ...below] = plain.split("/");
  const compiled = /^(dist|build|out|lib|\.build)(\/|$)/.test(plain) ? [join("src", ...below), below.join("/")] : [];
  const places = [...compiled, named, plain, join("src", plain)].flatMap((place) => [place, join(place, "index")]);
  const files = places.flatMap((place) => [place, ...EXTENSIONS.map((extension) => place + extension)]);
  const isProgram = (file: string) =>
    /\.[cm]?[jt]s$/.test(file) || (!/\.\w+$/.test(file) && /^#!.*node|require\(/.test(project.text(file)));
  return files.find((file) => project.has(file) && isProgram(file)) ?? null;
}

/** The launch of a project file by a shell command in a script: the file, its arguments, and that command. */
export interface Launch {
  readonly file: string;
  readonly args: readonly string[];
  readonly command: Command;
}

/** Matches the command-line options that take a value, which must not be mistaken for the main file. */
const WITH_VALUE = /^(-r|--require|--import|--loader|--watch-path|--ignore|--config|-e|--env-file|-f|-P|--project)$/;

export function launchesOf(project: Project, command: Command): readonly Launch[] {
  const { words, folder } = command;
  if (words.includes("nest") && words.includes("start")) {
    const { sourceRoot = "src", entryFile = "main" } = project.data<Record<string, string>>("nest-cli.json");
    const file = sourceOf(project, join(sourceRoot, entryFile));
    return file === null ? [] : [{ file, args: [], command }];
  }
  if (/^(cd|rm|rimraf|cp|mkdir|tsc|babel|swc|eslint|prettier)$/.test(words[0] ?? "")) return [];
  const isNodemon = words.includes("nodemon");
  return words.flatMap((word, at) => {
    const before = words[at - 1] ?? "";
    const isTool = at === 0 && !word.startsWith("./");
    if (isTool || !/^[\w./@][\w./@-]*$/.test(word) || WITH_VALUE.test(before)) return [];
    if (isNodemon && /^(-w|--watch)$/.test(before)) return [];
    const file = /^(watch|run|start|node|tsx)$/.test(word) ? null : sourceOf(project, join(folder, word));
    const passesArguments = words.slice(0, at).some((one) => /^(node|tsx|ts-node)$/.test(one)) && !isNodemon;
    const args = passesArguments ? words.slice(at + 1).filter((one) => !/[$>]/.test(one)) : [];
    return file === null ? [] : [{ file, args, command }];
  });
}

/**
 * Returns the file that an npm package runs as its command (its `bin`), relative to the project. `usual` is the path
 * within the package to assume if its package.json names none.
 */
export function binOf(project: Project, name: string, usual: string): string {
  const folder = project.folderOf(name) ?? join("node_modules", name);
  const { bin = usual } = project.data<Project["manifest"]>(join(folder, "package.json"));
  return join(folder, typeof bin === "string" ? bin : (bin[name] ?? Object.values(bin)[0] ?? usual));
}
