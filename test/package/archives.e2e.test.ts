/** The sources and scenarios that a package has in archives. */
import { mkdirSync, renameSync, symlinkSync } from "node:fs";
import { expect, test } from "vitest";
import { PROJECT_ROOT } from "../../src/os/own-files.ts";
import { inProcess } from "../cli.ts";
import { InstalledProject } from "../package.ts";

test("the installed package refuses to run until an edit of a model's unpacked source is undone", async () => {
  const project = await InstalledProject.create();
  const models = "node_modules/seatrial/models";
  mkdirSync(project.at(models), { recursive: true });
  expect(project.run("tar", ["-xzf", "node_modules/seatrial/dist/archives/models.tar.gz", "-C", models]).status).toBe(
    0,
  );
  const file = `${models}/raft/step.ts`;
  const source = project.read(file);
  const replay = "replay --suite raft --seed 1 --run 0";
  project.write(file, source.replace("===", "!=="));
  for (const command of ["run raft --runs 1 --no-corpus --workers 1", replay])
    expect(project.seatrial(command.split(" "))).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(`${file}: edited`),
    });
  project.write(file, source);
  expect(project.seatrial(replay.split(" ")).status).toBe(0);
});

test("an archived scenario is found through a link, and a scenario on the disk takes precedence", async () => {
  const project = await InstalledProject.create();
  // pnpm installs packages in this way.
  renameSync(project.at("node_modules/seatrial"), project.at("node_modules/.stored"));
  symlinkSync(".stored", project.at("node_modules/seatrial"));
  const folder = "node_modules/seatrial/scenarios/raft";
  const replay = ["replay", `${folder}/bridge-without-prevote.yaml`];
  expect(project.seatrial(replay).status).toBe(0);
  project.write(replay[1]!, "suite: [");
  expect(project.seatrial(replay)).toMatchObject({ status: 2, stderr: expect.stringContaining("not well-formed") });
  renameSync(project.at(replay[1]!), project.at(folder, "added.yaml"));
  const campaign = project.seatrial("run raft --runs 1 --seed 1".split(" "));
  expect(campaign).toMatchObject({ status: 2, stderr: expect.stringContaining("added.yaml") });
});

test("a campaign reads the archived scenarios of all suites, with their manifests", async () => {
  const project = await InstalledProject.create();
  // The time ends before these scenarios have run, so the verdict is undecided.
  const { status, stdout, stderr } = project.seatrial("run --time 1s --seed 1 --workers 1".split(" "));
  expect(status, stdout + stderr).toBe(3);
});

test("a story names the same functions and lines of the sources as in a checkout", async () => {
  const project = await InstalledProject.create();
  const scenario = "scenarios/store/lease-renewed-by-a-cut-off-leader.yaml";
  const placesIn = (story: string) => story.replace(/\s+/g, " ").match(/\S+ \(\S+\.[jt]s:\d+\)/g) ?? [];
  const expected = placesIn((await inProcess(["replay", scenario, "--verbose"], PROJECT_ROOT)).stdout);
  expect(expected.join("\n")).toMatch(/\(properties\/store\/.*\(models\/store\//s);
  const { stdout } = project.seatrial(["replay", `node_modules/seatrial/${scenario}`, "--verbose"]);
  expect(placesIn(stdout)).toEqual(expected);
});
