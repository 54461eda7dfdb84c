import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { assertOutputsWritable, pathInRepository } from "./outputs.ts";

const top = mkdtempSync(join(tmpdir(), "seatrial-outputs-"));
afterAll(() => rmSync(top, { recursive: true }));

function written(path: string, text = ""): string {
  mkdirSync(dirname(join(top, path)), { recursive: true });
  writeFileSync(join(top, path), text);
  return join(top, path);
}

test("paths begin at the outer repository of a submodule, and at the root of a worktree", () => {
  written(".git/HEAD");
  written("deploy/.git", "gitdir: ../.git/modules/deploy\n");
  written("tree/.git", `gitdir: ${top}/.git/worktrees/tree\n`);
  expect(["deploy/web.yaml", "tree/web.yaml"].map((path) => pathInRepository(written(path)))).toEqual([
    "deploy/web.yaml",
    "web.yaml",
  ]);
});

test("an earlier folder of patches is recognized after a checkout with CRLF", () => {
  const patchesWith = (text: string) => () =>
    assertOutputsWritable({ patches: dirname(written("patches/kustomization.yaml", text)) });
  expect(patchesWith("apiVersion: kustomize.config.k8s.io/v1alpha1\r\nkind: Component\r\npatches:\r\n")).not.toThrow();
  expect(patchesWith("resources: [web.yaml]\r\n")).toThrow("would replace");
});
