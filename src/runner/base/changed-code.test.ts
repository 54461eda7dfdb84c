import { expect, test } from "vitest";
import { findChangedCode } from "./changed-code.ts";

type Files = Readonly<Record<string, string>>;

function changesOf(before: Files, after: Files) {
  const files = Object.keys({ ...before, ...after }).map((name) => ({
    file: `/project/${name}`,
    before: before[name] ?? null,
    after: after[name] ?? null,
  }));
  const { functions, values } = findChangedCode(files, false);
  return { functions: functions.map(({ name }) => name), values: values.map(({ name }) => name) };
}

test.each([
  [
    "layout, comments and types",
    "const f = (a) => a + 'x';",
    'type T = 1;\n// f\nconst f = (a: T): T => (a! + "x") as T;',
    [],
    [],
  ],
  [
    "a handler",
    "const m = d({ on: { a() { x(); }, b() {} } });",
    "const m = d({ on: { a() { y(); }, b() {} } });",
    ["m.on.a"],
    [],
  ],
  ["a callback", "function f(l) { return l.map((x) => x); }", "function f(l) { return l.map((x) => -x); }", ["f"], []],
  ["an inner function", "function f() { const g = () => 1; }", "function f() { const g = () => 2; }", ["f.g"], []],
  [
    "a condition",
    'const l = [always("safe", () => a)];',
    'const l = [always("safe", () => b)];',
    ['always("safe")'],
    [],
  ],
  ["an operator", "const f = (a) => a?.b;", "const f = (a) => a.b;", ["f"], []],
  ["a constant", "export const N = 1, M = 2;", "export const N = 1, M = 3;", [], ["M"]],
  ["an extracted constant", "const f = () => 1;", "const N = 1; const f = () => N;", ["f"], []],
  ["a removed handler", "const m = { a() {}, b() {} };", "const m = { a() {} };", [], ["m"]],
  ["the origin of an import", 'import { f } from "./a";', 'import { f } from "./b";', [], ["f"]],
])("a change of %s", (_what, before, after, functions, values) => {
  expect(changesOf({ "a.ts": before }, { "a.ts": after })).toEqual({ functions, values });
});

test("code that moves to another file has changed only if it was edited", () => {
  const before = { "a.ts": 'import { f, N } from "./old.ts";', "old.ts": "export const N = 1; export function f() {}" };
  const movedTo = (source: string) =>
    changesOf(before, { "a.ts": 'import { f, N } from "./new.ts";', "new.ts": source });
  expect(movedTo(before["old.ts"])).toEqual({ functions: [], values: [] });
  expect(movedTo("export const N = 2; export function f() { g(); }")).toEqual({ functions: ["f"], values: ["N"] });
});

test("code that replaces another version of itself has changed, even if a removed file had it", () => {
  const second = "export function f() { return 2; }";
  const before = { "a.ts": "export function f() { return 1; }", "draft.ts": second };
  expect(changesOf(before, { "a.ts": second }).functions).toEqual(["f"]);
  expect(changesOf(before, { "b.ts": second }).functions).toEqual(["f"]);
});

test("names the modules that only the base imports or re-exports", () => {
  const before = 'import "a"; import b from "b"; export * from "c"; import "node:fs"; import type { T } from "types";';
  const { removedImports } = findChangedCode([{ file: "/project/a.ts", before, after: 'import "b";' }], false);
  expect(removedImports.map(({ specifier }) => specifier)).toEqual(["a", "c"]);
});
