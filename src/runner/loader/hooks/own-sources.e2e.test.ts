import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { traverseFast } from "@babel/types";
import { expect, test } from "vitest";
import { PROJECT_ROOT } from "../project.ts";
import { compileSource } from "./compiler.mjs";
import { DYNAMIC_IMPORT } from "./own-sources.mjs";

test("the pattern for import() finds the same places in the sources as a parser", () => {
  const folder = join(PROJECT_ROOT, "src");
  let count = 0;
  for (const file of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    if (!file.endsWith(".ts") || /\.test\.|testdata/.test(file)) continue;
    const source = readFileSync(join(folder, file), "utf8");
    if (!source.includes("import(")) continue;
    const code = compileSource(source, file, null);
    const tree = parse(code, { sourceType: "module" });
    const parsed = new Set<number>();
    traverseFast(tree, (node) => {
      if (node.type === "Import") parsed.add(node.start!);
    });
    const matched = [...code.matchAll(DYNAMIC_IMPORT)]
      .map(({ index }) => index)
      .filter((index) => !tree.comments?.some(({ start, end }) => start! < index && index < end!));
    expect(new Set(matched), file).toEqual(parsed);
    count += parsed.size;
  }
  expect(count).toBeGreaterThan(20);
});
