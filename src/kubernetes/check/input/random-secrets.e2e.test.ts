import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadCheckInput } from "./load.ts";

test.skipIf(spawnSync("helm", ["--help"]).status !== 0).each([
  ["randAlpha 16", ["random-secret"]],
  ['"given" | default (randAlpha 16)', []],
  ['(lookup "v1" "Secret" "default" "keys").data | default (randAlpha 16)', []],
])("a key from {{ %s }} has the findings %j", (value, ids) => {
  const chart = mkdtempSync(join(tmpdir(), "seatrial-secrets-"));
  onTestFinished(() => rmSync(chart, { recursive: true }));
  mkdirSync(join(chart, "templates"));
  writeFileSync(join(chart, "Chart.yaml"), "{ apiVersion: v2, name: shop, version: 1.0.0 }");
  writeFileSync(
    join(chart, "templates", "keys.yaml"),
    `apiVersion: v1\nkind: Secret\nmetadata: { name: keys }\nstringData:\n  encryptionKey: {{ ${value} }}\n`,
  );
  expect(loadCheckInput([chart]).manifests.notes?.map(({ id }) => id)).toEqual(ids);
});
