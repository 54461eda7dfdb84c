import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { compileSource } from "./compiler.mjs";
import { SourceLoader } from "./source-loader.mjs";

const cache = realpathSync(mkdtempSync(join(tmpdir(), "seatrial's sources-")));
afterAll(() => rmSync(cache, { recursive: true }));

/** Writes modules, and returns a function that loads one of them. */
function loaderOf(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(cache, "project-"));
  for (const [name, source] of Object.entries(files)) writeFileSync(join(folder, name), source);
  const loader = new SourceLoader(cache, (source, file) => compileSource(source, file, cache));
  return (name: string) => loader.load(join(folder, name));
}

test("a damaged entry is compiled again", () => {
  const own = mkdtempSync(join(cache, "damaged-"));
  const compile = () => compileSource("export const n: number = 1;", "a.ts", own);
  const code = compile();
  const entry = join(own, readdirSync(own)[0]!);
  for (const damaged of ["", readFileSync(entry, "utf8").replace("n = 1", "n = 2")]) {
    writeFileSync(entry, damaged);
    expect(compile()).toBe(code);
  }
});

test("an edit takes effect although the file is in the cache", () => {
  for (const value of [1, 2, 1])
    expect(compileSource(`export const n: number = ${value};`, "a.ts", cache)).toContain(`n = ${value};`);
});

test("a syntax error names its file and line", () => {
  expect(() => compileSource("// äöü\n\nconst = 1;", "a.ts", cache)).toThrow("a.ts:3: ");
});

describe("the loader", () => {
  test("importers share a module, and see its variables change", () => {
    const load = loaderOf({
      "counter.ts": "export let count: number = 0; export const add = () => ++count;",
      "first.ts": 'import {\n  add,\n} from "./counter.ts"; add();',
      "main.ts": 'import "./first.ts"; import { add } from "./counter.ts"; export * from "./counter.ts"; add();',
    });
    expect(load("main.ts")).toMatchObject({ count: 2 });
  });

  test("modules of a cycle can call each other while they load, and stacks name their sources", () => {
    const load = loaderOf({
      "one.ts": "export const ONE = 1;",
      "a.ts": 'export * from "./b.ts"; export function two(): number { return 2; }',
      "b.ts": 'export * from "./c.ts"; export const { stack } = new Error();',
      "c.ts": 'import { two } from "./a.ts"; import { ONE } from "./one.ts"; export const sum = ONE + two();',
    });
    expect(load("a.ts")).toMatchObject({ sum: 3, stack: expect.stringMatching(/^Error\n.*b\.ts:/) });
  });

  test.each([
    ['import { absent } from "./other.ts"; absent();', "does not provide an export named 'absent'"],
    ['import "./absent.ts";', /absent\.ts.*main\.ts/],
    ['throw new Error("broken");', "broken"],
  ])("%s fails each time with its cause", (source, message) => {
    const load = loaderOf({ "other.ts": "export {};", "main.ts": source });
    expect(() => load("main.ts")).toThrow(message);
    expect(() => load("main.ts")).toThrow(message);
  });
});
