import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { Repository } from "../../../test/repository.ts";
import "../../programs/sandbox/for-runner.ts";
import { bundleProgram } from "../../programs/sandbox/node/bundle.ts";
import { hashSeatrial, identifyCode } from "./code-identity.ts";

const FILES: Readonly<Record<string, string>> = {
  "app/simulation.ts": 'import "seatrial";\nimport "./machine.js";\nimport "lib";\nimport "pad";\nimport("absent");\n',
  "app/machine.ts": 'import "./limits.json";\nimport "./odd.js";\n',
  "app/limits.json": "1",
  "app/odd.js": "a syntax that only a loader of the project knows",
  "lib/index.js": "1",
  "k8s/web.yaml": "1",
  "node_modules/pad/package.json": '{ "name": "pad", "version": "1.0.0" }',
  "node_modules/pad/index.js": "",
};

function projectWith(changes: Readonly<Record<string, string>> = {}): Repository {
  const project = new Repository();
  onTestFinished(() => project.remove());
  project.write({ ...FILES, ...changes });
  project.link("node_modules/lib", "../lib");
  return project;
}

const identify = (project: Repository) => identifyCode([project.at("app/simulation.ts")], project.at("k8s"));

test("the identity depends neither on the folder, nor on line ends, nor on other files", async () => {
  const other = { "app/machine.ts": FILES["app/machine.ts"]!.replaceAll("\n", "\r\n"), "app/part-1.json": "{}" };
  expect(await identify(projectWith(other))).toEqual(await identify(projectWith()));
});

test.each([
  ["app/limits.json", "2", "limits.json"],
  ["app/odd.js", "2", "odd.js"],
  ["lib/index.js", "2", "../lib/index.js"],
  ["k8s/web.yaml", "2", "--manifests"],
  ["node_modules/pad/package.json", '{ "name": "pad", "version": "1.0.1" }', "package pad"],
])("a change of %s changes the identity", async (file, text, name) => {
  const before = await identify(projectWith());
  const after = await identify(projectWith({ [file]: text }));
  expect(Object.keys(after).filter((key) => before[key] !== after[key])).toEqual([name]);
});

test("the identity includes the modules of a program", async () => {
  const project = projectWith({ "app/server.cjs": 'require("./routes.cjs");', "app/routes.cjs": "" });
  bundleProgram(project.at("app/server.cjs"));
  expect(Object.keys(await identify(project))).toContain("routes.cjs");
});

test("seatrial's hash depends on its models, and not on their tests", () => {
  const hashWith = (model: string, tests: string) =>
    hashSeatrial(projectWith({ "models/a.ts": model, "models/a.test.ts": tests }).top);
  expect(hashWith("1", "2")).toBe(hashWith("1", "1"));
  expect(hashWith("2", "1")).not.toBe(hashWith("1", "1"));
});

test("the recorded hash of a package counts only if `src` is absent", () => {
  const project = projectWith({ "src/index.ts": "1", "dist/sources.hash": "recorded" });
  expect(hashSeatrial(project.top)).not.toBe("recorded");
  rmSync(project.at("src/index.ts"));
  expect(hashSeatrial(project.top)).toBe("recorded");
});
