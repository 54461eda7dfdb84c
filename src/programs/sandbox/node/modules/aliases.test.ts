import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Resolver } from "./resolver.ts";

test.each([
  ["jsconfig.json", '{ "compilerOptions": { "baseUrl": ".", "paths": { "@/*": ["./src/*"] } } }', "@/db"],
  [".babelrc", '{ "plugins": [["module-resolver", { "alias": { "@": "./lib", "@app": "./src" } }]] }', "@app/db"],
  ["babel.config.js", "exports.plugins = [['module-resolver', { root: ['./src'] }]]", "db"],
  ["babel.config.js", "exports.plugins = [['module-resolver', { alias: { app: join(__dirname, 'src') } }]]", "app/db"],
  ["package.json", '{ "_moduleAliases": { "@db": "src/db.js" } }', "@db"],
])("an alias in %s is resolved: %s", (name, text, request) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-aliases-")));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "src"));
  for (const [path, content] of Object.entries({ "package.json": "{}", "src/db.js": "", [name]: text }))
    writeFileSync(join(root, path), content);
  const resolve = (wanted: string) => new Resolver().resolve(wanted, join(root, "main.js"), "import");
  expect([resolve(request), resolve("@other/db")]).toEqual([join(root, "src/db.js"), null]);
});
