import { runInNewContext } from "node:vm";
import { buildSync } from "esbuild";
import { describe, expect, test } from "vitest";
import { allCalls, callTreeOf, type Probes, probesSince } from "../web/code/calls.ts";
import { instrumentForPage, PROBES_GLOBAL } from "./instrument.ts";

/** Runs the function `main` of a source with and without probes. A statement that must run has `// ran` in its line. */
function run(source: string) {
  const contents = `${source}\nglobalThis.result = main();\nglobalThis.probes = typeof ${PROBES_GLOBAL} === "object" && ${PROBES_GLOBAL};`;
  const [map, bundle] = buildSync({
    stdin: { contents, loader: "ts" },
    bundle: true,
    format: "iife",
    write: false,
    sourcemap: "external",
    outfile: "out.js",
  }).outputFiles!;
  const { script, functions } = instrumentForPage(bundle!.text, JSON.parse(map!.text).mappings, [
    { path: "a.ts", text: contents },
  ]);
  const plain: { result?: unknown; probes?: Probes } = {};
  const probed: { result?: unknown; probes?: Probes } = {};
  runInNewContext(bundle!.text, plain);
  runInNewContext(script, probed);
  expect(JSON.stringify(probed!.result)).toBe(JSON.stringify(plain!.result));
  const tree = callTreeOf(probesSince(probed!.probes!, 0)!, functions);
  const calls = allCalls(tree.roots);
  const lines = [...new Set(calls.flatMap((call) => [...call.lines.keys()]))].sort((a, b) => a - b);
  expect(lines).toEqual(source.split("\n").flatMap((line, i) => (line.endsWith("// ran") ? [i + 1] : [])));
  expect(tree.open).toBeNull();
  return calls.map(
    (call) => `${call.caller?.function.name ?? ""}:${call.fromLine} ${call.function.name} ×${call.times}`,
  );
}

describe("probes change no result, and tell what ran", () => {
  test("branches, with and without braces", () => {
    run(`function main() {
      let n: number = 0; // ran
      if (n > 0) // ran
        n += 1;
      else
        n += 2; // ran
      if (n > 5) { // ran
        n = 0;
      } else if (n > 1) {
        n *= 3; // ran
      } else {
        n = -1;
      }
      if (n === 6) // ran
        if (n === 7) // ran
          n = 100;
        else
          n++; // ran
      do // ran
        n++; // ran
      while (n < 9);
      outer: for (const a of [1, 2]) { // ran
        switch (a) { // ran
          case 1:
            n += 10; // ran
            continue outer; // ran
          case 3: {
            n = 0;
            break;
          }
          default: {
            n *= 2; // ran
          }
        }
      }
      return n; // ran
    }`);
  });

  test("text and data that look like code", () => {
    run(`function main() {
      const text = // ran
        (x: number) => \`
      if (a) {
    else {
        return \${x};
    }
  }\`;
      return [ // ran
        {
          default: {
            return: 1,
          },
        },
        text(1),
      ];
    }`);
  });

  test("methods, callbacks, long parameter lists, exceptions and generators", () => {
    const calls = run(`class Counter {
      count = 0;
      add({
        by,
      }: { by: number }) {
        if (by > 1) throw new Error("too much"); // ran
        this.count += by; // ran
      }
    }
    function* numbers() {
      yield 1;
      yield 2;
    }
    function main() {
      const counter = new Counter(); // ran
      try { // ran
        [...numbers()].forEach((by) => { // ran
          counter.add({ by }); // ran
        });
      } catch {
        counter.count *= 7; // ran
      }
      return counter.count; // ran
    }`);
    expect(calls).toEqual([":0 main ×1", "main:17 callback ×2", "callback:18 add ×2"]);
  });
});

test("probes that the ring has lost give no tree, and its count may overflow", () => {
  const ring = Int32Array.of(1, 2, 3, 4);
  expect(probesSince({ ring, count: 6 }, 1)).toBeNull();
  expect([...probesSince({ ring, count: -(2 ** 31) + 1 }, 2 ** 31 - 2)!]).toEqual([3, 4, 1]);
});
