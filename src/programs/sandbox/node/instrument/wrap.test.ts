import vm from "node:vm";
import { expect, test } from "vitest";
import { applyInsertions } from "../../../../instrumentation/insertions.ts";
import { parseSyntax } from "../../../../instrumentation/syntax.ts";
import { wrapModule } from "./wrap.ts";

function wrap(source: string, isModule: boolean): string {
  const { program } = parseSyntax(source, {
    sourceType: isModule ? "module" : "script",
    allowReturnOutsideFunction: true,
  });
  const { blanked, insertions } = wrapModule(source, program, { isModule, isStrict: true, isTyped: false });
  return applyInsertions(blanked, insertions).code;
}

test.each([
  ["let n = 0; while (n < 3) n++; return n", 3],
  ["let n = 0; while (n++ < 3); return n", 3],
  ["let n = 0; do n++; while (n < 3); return n", 3],
  ["let n = 0; for (const a of [1, 2]) for (const b in { x: 1 }) if (a > 1) n++; else n--; return n", 4],
  ["let n = 0; outer: for (; n < 2; n++) for (;;) continue outer; return n", 4],
  ["const f = (a) => (b) => ({ a, b }); return f(1)(2)", 2],
  ['function f() { "use strict"; return this === undefined; } return f()', 1],
  [
    "class A { #m() { return 1; } get x() { return this.#m(); } } class B extends A { constructor() { super(); } } return new B().x",
    3,
  ],
  ["return String.raw`\nwhile (true) {\n`", 0],
])("%s does the same with its ticks", (source, expected) => {
  let ticks = 0;
  const result: unknown = vm.runInNewContext(wrap(source, false), { $$tick: () => ticks++ })();
  expect([JSON.stringify(result), ticks]).toEqual([JSON.stringify(new Function(source)()), expected]);
});

/** The default export of a module that imports `a`. */
function defaultOf(body: string, a: unknown): unknown {
  let getters: (() => unknown)[] = [];
  const module = {
    give(given: typeof getters) {
      getters = given;
    },
    take: () => () => a,
  };
  Array.from(vm.runInNewContext(wrap(`import { a } from "a"\n${body}`, true), { $$tick() {} })()(module));
  return getters[0]!();
}

test.each([
  "a",
  "({ a }).a",
  "({ a: 1, [a]: 2 })[7]",
  "((a) => a)(1)",
  "((b = a) => { var a = 1; return b; })()",
  "(({ a = 1 }) => a)({})",
  "(({ a: b = a }) => b)({})",
  "(({ [a]: b, ...c }) => b)({ 7: 1 })",
  "(() => { { var a = 1; } return a; })()",
  "(() => { { let a = 1; } return a; })()",
  "(() => { for (const a of [1]) return a; })()",
  "(() => { try { throw 1; } catch (a) { return a; } })()",
  "(() => { switch (a) { case 7: let a = 1; return a; } })()",
  "(() => { a: for (;;) break a; return a; })()",
  "(() => { return typeof a; function a() {} })()",
  "(function a() { return typeof a; })()",
  "(class a { static b = typeof a; }).b",
  "new (class { a = a; #a = 1; b() { return this.a + this.#a; } })().b()",
  "(class { static { var a = 1; this.b = a; } }).b",
  "({ [a](a) { return a; } })[7](1)",
  "new a.constructor(1) + a?.toFixed()",
])("an import is read where a variable would be: %s", (expression) => {
  expect(defaultOf(`export default ${expression}`, 7)).toBe(new Function("a", `"use strict"; return ${expression}`)(7));
});

test("an imported function is called without `this`, also after a line without a semicolon", () => {
  const calls: unknown[] = [];
  function a(this: unknown) {
    calls.push(new.target ? "new" : this);
  }
  defaultOf("let b = 1\na()\na`text`\nnew a\nfor (b of [1]) a();a()\nexport default b", a);
  expect(calls).toEqual([undefined, undefined, "new", undefined, undefined]);
});
