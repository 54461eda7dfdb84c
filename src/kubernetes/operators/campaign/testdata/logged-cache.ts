/** An operator with a bug, whose workers log their use of the shared cache to the file `CACHE_LOG`. */
import { appendFileSync } from "node:fs";
import process from "node:process";
import type { AnySuite } from "../../../../engine/harness/suite/suite.ts";
import { simulate } from "../../../../entries/api.ts";

const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a" }, spec: { replicas: 1 } };
const suite: AnySuite = simulate("widgets", {
  program: new URL("./operator.ts", import.meta.url),
  cluster: { manifests: new URL("./manifests.yaml", import.meta.url) },
  env: { BUG: "ignored-create" },
  resources: { w: [{ create: widget }] },
  faults: ["clog"],
  settleMs: 40_000,
});

const log = (line: string) => appendFileSync(process.env["CACHE_LOG"]!, `${line}\n`);
const use = suite.useSharedCache!;
suite.useSharedCache = (cache) =>
  use(
    cache && {
      get(key, compute) {
        log(`asks ${key}`);
        return cache.get(key, () => {
          log(`computes ${key}`);
          return compute();
        });
      },
    },
  );
