import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { goSourcesIn } from "./build/workspace.ts";
import { CONTROLLERS_SOURCE } from "./controllers/source.ts";
import { SCHEDULER_SOURCE } from "./scheduler/source.ts";

const FINDINGS = new URL("../../../scenarios/findings/", import.meta.url);

describe.each([
  [
    CONTROLLERS_SOURCE,
    /file: models\/controllers\/(deployment|replicaset|statefulset|daemonset|job|garbage-collector|shared|work)\b|\[control-plane\].*only-real/s,
  ],
  [SCHEDULER_SOURCE, /file: models\/scheduler\/|\[scheduler\].*only-real/s],
])("$0.name", ({ fixes, folder }, ofItsModel) => {
  test("each known finding of a real component has a fix in Go", () => {
    const files = readdirSync(FINDINGS).filter((name) => name.endsWith(".yaml"));
    const ids = files.filter((name) => ofItsModel.test(readFileSync(new URL(name, FINDINGS), "utf8")));
    expect(Object.keys(fixes).sort()).toEqual(ids.map((name) => name.slice(0, -".yaml".length)).sort());
  });

  test("the Go files of each fix ask whether a run applies it, and no other fix", () => {
    const all = [...goSourcesIn(`${folder}/fixes`)];
    for (const id of Object.keys(fixes)) {
      const sources = all.flatMap(([file, source]) => (file.startsWith(`${id}.`) ? [source] : []));
      expect(new Set(sources.join().match(/(?<=link\.Fix\(")[^"]*/g))).toEqual(new Set([id]));
    }
  });
});
