import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readSchema } from "./schema.ts";

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-schema-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const textsOf = (...sources: string[]) => readSchema(sources).map(({ sql }) => sql.trim());

test("migrations run in the order of their numbers, without those that undo them", () => {
  const plain = folderWith({
    "10_c.up.sql": "c",
    "10_c.down.sql": "no",
    "2_b.sql": "b\n-- migrate:down\nno",
    "1_a/migration.sql": "a",
    "1_a/down.sql": "no",
    "README.md": "no",
  });
  const flyway = folderWith({ "V1.1__e.sql": "e", "V1__d.sql": "d", "U1__d.sql": "no" });
  expect(textsOf(plain, flyway, join(plain, "10_c.up.sql"))).toEqual(["a", "b", "c", "d", "e", "c"]);
});

test("Drizzle's journal says which migrations run", () => {
  const journal = JSON.stringify({ entries: [{ tag: "z" }, { tag: "a" }] });
  const folder = folderWith({ "meta/_journal.json": journal, "a.sql": "a", "b.sql": "no", "z.sql": "z" });
  expect(textsOf(folder)).toEqual(["z", "a"]);
  rmSync(join(folder, "a.sql"));
  expect(() => textsOf(folder)).toThrow(`_journal.json: it lists ${folder}/a.sql, and there is no such file`);
});

test("a script for psql may create its own database, and keeps its line numbers", () => {
  const folder = folderWith({ "a.sql": "begin;\nCREATE DATABASE shop;\n\\c shop;\ncommit;" });
  expect(textsOf(folder)).toEqual(["begin;\n\n\ncommit;"]);
});

test("a schema without SQL is refused", () => {
  expect(() => textsOf("nowhere.sql")).toThrow("nowhere.sql: there is no such schema");
  expect(() => textsOf(folderWith({ "1.js": "" }))).toThrow("this folder has no migrations in SQL");
});
