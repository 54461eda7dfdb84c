import { SourceMap } from "node:module";
import vm from "node:vm";
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { inlineSourceMapOf } from "../stack-frames.ts";
import { insertTicks } from "./ticks.ts";

const instrument = (script: string): string => insertTicks(script, (path) => ({ path, isMain: true }));
const compile = (source: string) => transformSync(source, { sourcemap: "inline", sourcefile: "a.js" }).code;

function run(script: string): { readonly result: unknown; readonly ticks: number } {
  let ticks = 0;
  const result: unknown = vm.runInNewContext(script, { $$tick: () => ticks++, $import: (name: string) => name });
  return { result: JSON.parse(JSON.stringify(result)), ticks };
}

test.each([
  ["let n = 0; while (n < 3) n++; n", 3],
  ["let n = 0; while (n++ < 3); n", 3],
  ["let n = 0; do n++; while (n < 3); n", 3],
  ["let n = 0; for (const a of [1, 2]) for (const b in { x: 1 }) if (a > 1) n++; else n--; n", 4],
  ["let n = 0; outer: for (; n < 2; n++) for (;;) continue outer; n", 4],
  ["const f = (a) => (b) => ({ a, b }); f(1)(2)", 2],
  ['function f() { "use strict"; return this === undefined; } f()', 1],
  [
    "class A { #m() { return 1; } get x() { return this.#m(); } } class B extends A { constructor() { super(); } } new B().x",
    3,
  ],
  ["String.raw`\nwhile (true) {\n`", 0],
])("%s does the same with its ticks", (source, ticks) => {
  const script = compile(source);
  expect(run(instrument(script))).toEqual({ result: run(script).result, ticks });
});

test("import() becomes a call", () => {
  expect(run(instrument(compile("((name) => import(name))('a')"))).result).toBe("a");
});

test("the source map still leads to the original column", () => {
  const source = "const f = (a) => (b) => mark(a, b);";
  const script = instrument(compile(source));
  const entry = new SourceMap(inlineSourceMapOf(script)!).findEntry(0, script.indexOf("mark"));
  expect(entry).toMatchObject({ originalLine: 0, originalColumn: source.indexOf("mark") });
});
