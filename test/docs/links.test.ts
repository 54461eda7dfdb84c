/** Everything that the Markdown files name must exist: links, paths, commands, options, imports and messages. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { createProgram } from "../../src/cli/program.ts";
import { PROJECT_ROOT } from "../../src/runner/files/project.ts";
import { longTest } from "../long-cases.ts";
import { entryPoints } from "./api-reference.ts";
import { listExports, loadModule } from "./declarations.ts";
import { deadLinks, deadPackageLinks, packedPaths } from "./links.ts";
import { codeSpans, listPaths, type Page, parsePage, readPages } from "./markdown.ts";
import { fileNameOf } from "./shell-blocks.ts";

const read = (path: string) => readFileSync(join(PROJECT_ROOT, path), "utf8");
const manifest = JSON.parse(read("package.json"));
const paths = listPaths(PROJECT_ROOT);
const pages = readPages(PROJECT_ROOT, paths);
/** The files that the pages tell their readers to create. */
const created = pages.flatMap(({ blocks }) =>
  blocks.flatMap((block) => (block.language === "diff" ? [] : (fileNameOf(block) ?? []))),
);
const program = createProgram();

/** Applies a check to each inline code span and each line of a code block, and prefixes its results with the page. */
function inAllCode(check: (code: string) => readonly string[], among: readonly Page[] = pages): string[] {
  return among.flatMap((page) =>
    [...codeSpans(page), ...page.blocks.flatMap(({ text }) => text.split("\n"))]
      .flatMap(check)
      .map((problem) => `${page.path}: ${problem}`),
  );
}

const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, match]) => match!);

/** Finds paths that start at a top-level folder, and names of source files, that match no file. */
function missingPaths(code: string): string[] {
  const rooted = matches(
    code,
    /(?<![\w./-])((?:\.ci|bench|docs|examples|models|properties|scenarios|src|test|upstream)\/[^\s`'",;:)]*)/g,
  ).map((path) => path.replace(/[./]$/, ""));
  const hasPlaceholder = (path: string) => /[*…{$]|[A-Z]{3,}(?!\w*\.md)/.test(path);
  const isAbsent = (path: string) => !paths.some((other) => `/${other}`.endsWith(`/${path}`));
  const named = /^[\w-][\w./-]*\.(tsx?|mjs)$/.test(code) ? [code] : [];
  return [...new Set([...rooted, ...named])].filter(
    (path) => !hasPlaceholder(path) && !created.includes(path) && isAbsent(path),
  );
}

/** Finds commands and options that the program lacks. Inline code may omit `seatrial`, and may be a bare option. */
function unknownUsage(code: string): string[] {
  const commandNamed = (name: string) => program.commands.find((command) => command.name() === name);
  const isBare = commandNamed(code.split(" ")[0]!) !== undefined;
  const calls = matches(
    isBare ? `seatrial ${code}` : code,
    /(?:^\s*|npx |\| )seatrial ([a-z].*?)(?= {2}| \|| #|\)|$)/g,
  );
  return calls.flatMap((call) => {
    const [name = "", ...words] = call.split(" ");
    const command = commandNamed(name);
    if (command === undefined) return [name];
    const flags = ["--help", ...command.options.flatMap(({ long, short }) => [long, short])];
    return words.filter((word) => /^--?[a-z]/.test(word) && !flags.includes(word)).map((flag) => `${name} ${flag}`);
  });
}

describe("the Markdown files", () => {
  test("have no dead link or anchor", () => {
    expect(deadLinks(pages, paths)).toEqual([]);
  });

  test("have no dead link in the package", () => {
    const packed = packedPaths(paths, manifest.files);
    expect(deadPackageLinks(readPages(PROJECT_ROOT, packed), packed)).toEqual([]);
  });

  test("name only paths that exist", () => {
    expect(inAllCode(missingPaths)).toEqual([]);
  });

  test("name only commands and options that exist", () => {
    expect(inAllCode(unknownUsage)).toEqual([]);
    const flags = program.commands.flatMap(({ options }) => options.map(({ long }) => long));
    // The flags that envtest gives to our `kube-apiserver`.
    const ofApiServer = readFileSync(`${PROJECT_ROOT}/src/kubernetes/serve/server/envtest/api-server-flags.ts`, "utf8");
    const isKnown = (flag: string) =>
      flag === "--help" || flags.includes(flag) || ofApiServer.includes(`"${flag.slice(2)}`);
    const unknownFlag = (code: string) => matches(code, /^(--[a-z][a-z-]*)/g).filter((flag) => !isKnown(flag));
    const manual = pages.filter(({ path }) => /^(docs\/|README)/.test(path));
    expect(inAllCode(unknownFlag, manual)).toEqual([]);
  });

  test("name only npm scripts that exist, and the current tarball", () => {
    const scripts = Object.keys(manifest.scripts);
    const unknown = (code: string) => [
      ...matches(code, /npm run (?:--silent )?([\w:]+)/g).filter((script) => !scripts.includes(script)),
      ...matches(code, /(seatrial-[\d.]+\.tgz)/g).filter((file) => file !== `seatrial-${manifest.version}.tgz`),
    ];
    expect(inAllCode(unknown)).toEqual([]);
  });

  longTest("import only exports of the named entry points", () => {
    const entries = entryPoints(PROJECT_ROOT);
    const unknown = (code: string) =>
      [...code.matchAll(/import (?:type )?\{(.*)\} from "(seatrial.*)"/g)].flatMap(([, names, from]) => {
        const exported = entries.has(from!) ? listExports(loadModule(entries.get(from!)!)).map(({ name }) => name) : [];
        return matches(names!, /(?:^|,) *(?:type )?(\w+)/g).filter((name) => !exported.includes(name));
      });
    expect(inAllCode(unknown)).toEqual([]);
  });
});

test("each message in docs/guides/troubleshooting.md is in the sources", () => {
  const sources = ["scripts/build.mjs", ...paths.filter((path) => /^src\/.*(?<!\.test)\.(ts|mjs)$/.test(path))].map(
    read,
  );
  const messages = matches(read("docs/guides/troubleshooting.md"), /^\| `(.+?)` \|/gm);
  const isPrinted = (message: string) =>
    sources.some((source) => message.split("…").every((part) => source.includes(part.trim())));
  expect(messages.length).toBeGreaterThan(0);
  expect(messages.filter((message) => !isPrinted(message))).toEqual([]);
});

describe("the checks", () => {
  test("find a dead link and a dead anchor", () => {
    const page = parsePage("docs/a.md", "# A `b`\n[1](#a-b) [2](#c) [3](b.md) [4](../src) `[5](x)`");
    expect(deadLinks([page], ["docs/a.md", "src"])).toEqual(["docs/a.md: #c", "docs/a.md: b.md"]);
  });

  test("know what the package leaves out", () => {
    const some = [
      "src/a.ts",
      "examples/a.ts",
      "examples/a.test.ts",
      "examples/b/testdata/c",
      "upstream/README.md",
      "README.md",
    ];
    expect(packedPaths(some, manifest.files)).toEqual(["examples/a.ts", "README.md"]);
  });

  test("find a wrong path, command and option", () => {
    expect(["src/index.ts", "cat src/gone", "gone.ts"].flatMap(missingPaths)).toEqual(["src/gone", "gone.ts"]);
    const calls = ["npx seatrial run --bail", "npx seatrial walk", "replay --bail"];
    expect(calls.flatMap(unknownUsage)).toEqual(["walk", "replay --bail"]);
  });
});
