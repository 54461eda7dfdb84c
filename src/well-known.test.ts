import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as wellKnown from "../models/machinery/well-known.ts";

const ROOT = new URL("../", import.meta.url);

/** A key of Kubernetes' own domains, or one of the few keys without a domain. */
const KEY =
  /kubernetes\.io\/|"k8s\.io\/[\w.-]+"|pod-template-hash|controller-revision-hash|"(controller-uid|job-name)"/;

/** Texts that look like a key, and why they may stay. */
const EXCEPTIONS: readonly { readonly reason: string; readonly file?: RegExp; readonly line?: RegExp }[] = [
  {
    reason: "types of Secrets, which only their validation names",
    file: /^models\/apiserver\/kinds\/configuration\.ts$/,
  },
  { reason: "recorded requests and answers of kube-apiserver", file: /^properties\/apiserver\/recorded\/tables\// },
  {
    reason: "names of volume plugins",
    file: /(csi-migration|scheduler-volumes)\.ts$/,
    line: /plugin: "|PROVISIONER = "/,
  },
  { reason: "the domain of native resources", file: /resource-names\.ts$/, line: /"kubernetes\.io\/"/ },
  { reason: "a made-up resource in that domain", file: /kinds\/policies\.ts$/, line: /"a\.kubernetes\.io\/b"/ },
  { reason: "a Go module", line: /"k8s\.io\/(client-go|kubernetes)"/ },
  { reason: "a path in containers", line: /\/var\/run\/secrets\// },
  { reason: "example manifests, as users write them", file: /^src\/kubernetes\/play\/.*examples\.ts$/ },
  { reason: "an example command, as users type it", line: /^\s*example: "/ },
  { reason: "comments", line: /^\s*(\/\/|\/?\*)/ },
];

test("well-known labels, annotations and taints are named only in models/machinery/well-known.ts", () => {
  const files = ["models", "properties", "src"]
    .flatMap((top) => readdirSync(new URL(top, ROOT), { recursive: true }).map((path) => `${top}/${path}`))
    .map((path) => path.replaceAll("\\", "/"))
    .filter(
      (path) => /\.(tsx?|m?js)$/.test(path) && !/\.test\.|\.generated\.|\/testdata\/|\/well-known\.ts$/.test(path),
    );
  expect(files.length).toBeGreaterThan(1000);
  const found = files.flatMap((path) =>
    readFileSync(new URL(path, ROOT), "utf8")
      .split("\n")
      .flatMap((text, i) => {
        if (!KEY.test(text)) return [];
        const isAllowed = EXCEPTIONS.some(({ file, line }) => (file?.test(path) ?? true) && (line?.test(text) ?? true));
        return isAllowed ? [] : [`${path}:${i + 1}: ${text.trim()}`];
      }),
  );
  expect(found).toEqual([]);
});

test("no key has two names", () => {
  const keys = Object.values(wellKnown);
  expect(new Set(keys).size).toBe(keys.length);
});
