/** The report of a violation that the user has not caused, in an installed package and in a clone. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import process from "node:process";
import { createTarGzip, parseTarGzip } from "nanotar";
import { expect, onTestFinished, test } from "vitest";
import type { CampaignResult } from "../../src/engine/harness/results/result.ts";
import { copyCheckout, InstalledProject, runAsUser } from "../package.ts";
import { Repository } from "../repository.ts";

const CAUSE = /The cause is in seatrial's models|To let your job go on/;
const oneLine = (text: string) => text.replaceAll(/\s+/g, " ");

test("an installed package names the cause, and its step lets the job pass", async () => {
  const project = await InstalledProject.create();
  // The seed must give a known finding that exactly one run shows.
  const job = "run scheduler --component scheduler --runs 1 --seed 2 --no-corpus --no-shrink --workers 1".split(" ");
  const lastRun = () => JSON.parse(project.read("reports/last-run.json")) as CampaignResult;
  // Without its known finding, a bug of Kubernetes stands for one that nobody has seen yet.
  expect(project.seatrial(job).status).toBe(0);
  const { id } = lastRun().knownFindings.find(({ componentRuns }) => componentRuns === 1)!;
  const archive = project.at("node_modules/seatrial/dist/archives/scenarios.tar.gz");
  const others = await parseTarGzip(readFileSync(archive), { filter: ({ name }) => name !== `findings/${id}.yaml` });
  writeFileSync(archive, await createTarGzip(others.map(({ name, text }) => ({ name, data: text }))));

  const red = project.seatrial(job, { CI: "1" });
  expect(red.status).toBe(1);
  for (const report of [red.stdout, project.read("reports/last-run.md")])
    expect(oneLine(report)).toMatch(/models or in Kubernetes\..* since you installed it\..* add --known REASON/);
  expect(red.stdout).toMatch(/\nReplay: npx seatrial replay .*\nVerdict: VIOLATED .*\n$/);
  const file = lastRun().violations[0]!.scenarioFile!;

  // A scenario that the user names is their input.
  const named = project.seatrial(["run", "--scenario", file, "--no-shrink", "--workers", "1"]);
  expect(named.status).toBe(1);
  expect(named.stdout).not.toMatch(CAUSE);

  const copy = join("scenarios/findings", basename(file));
  cpSync(project.at(file), project.at(copy));
  rmSync(project.at("reports"), { recursive: true });
  expect(project.seatrial(job).status).toBe(0);
  expect(lastRun().knownFindings.map(({ reference }) => reference)).toContain(copy);

  // The file excuses no other scenario, and a patch of the package is the user's change.
  const failure = JSON.parse(project.read(copy));
  project.write(copy, JSON.stringify({ ...failure, scenario: { ...failure.scenario, seed: 0 } }));
  appendFileSync(project.at("node_modules/seatrial/dist/src/kubernetes/suites/scheduler/suite.js"), "\n// patched\n");
  const patched = project.seatrial(job);
  expect(patched.status).toBe(1);
  expect(patched.stdout).not.toMatch(CAUSE);
});

test("the build does not call a package unchanged if Git shows a change", () => {
  const repository = new Repository();
  onTestFinished(() => repository.remove());
  copyCheckout(repository.top);
  repository.commit();
  mkdirSync(repository.at("dist"));
  const isRecorded = () => {
    const hash = repository.at("dist/unchanged.hash");
    rmSync(hash, { force: true });
    const script = 'import("./src/runner/change/revision/provenance.ts").then((module) => module.recordProvenance())';
    expect(runAsUser(repository.top, process.execPath, ["--eval", script]).status).toBe(0);
    return existsSync(hash);
  };
  expect(isRecorded()).toBe(true);
  appendFileSync(repository.at("models/raft/commit.ts"), "// changed\n");
  expect(isRecorded()).toBe(false);
});

test("a clone names the cause only while it has the code that was cloned", () => {
  const [origin, clone] = [new Repository(), new Repository()];
  onTestFinished(() => {
    for (const repository of [origin, clone]) repository.remove();
  });
  copyCheckout(origin.top);
  const rule = "models/raft/commit.ts";
  const source = readFileSync(origin.at(rule), "utf8");
  origin.commit({ [rule]: source.replace("termAt(state.log, index) !== state.currentTerm", "false") });
  clone.remove();
  origin.git("clone", "--quiet", ".", clone.top);
  clone.link("node_modules", origin.at("node_modules"));
  const report = ({ top }: Repository, more: readonly string[] = [], env = {}) => {
    const job = "run raft --seed 1 --no-corpus --no-shrink --bail --workers 1".split(" ");
    const { status, stdout, stderr } = runAsUser(top, process.execPath, ["src/cli/seatrial.mjs", ...job, ...more], env);
    expect(status, stderr).toBe(1);
    return oneLine(stdout);
  };

  expect(report(clone)).toMatch(/models or in Raft\..* since you cloned it\./);
  expect(report(clone, ["--base", "HEAD"])).toMatch(/since you cloned it\..* no change to compare/);
  const [failure] = readdirSync(clone.at("reports/failures"));
  const updateEdits = ["src/cli/seatrial.mjs", "update-edits", join("reports/failures", failure!)];
  expect(runAsUser(clone.top, process.execPath, updateEdits).status).toBe(0);
  expect(report(clone, [], { CI: "1" })).not.toMatch(CAUSE);
  expect(report(clone, ["--suites", "test/fixtures/suites.ts"])).not.toMatch(CAUSE);
  // In the repository in which the bug was committed, neither the clean tree nor the base is evidence.
  expect(report(origin, ["--base", "HEAD"])).not.toMatch(CAUSE);

  appendFileSync(clone.at(rule), "// changed\n");
  expect(report(clone)).not.toMatch(CAUSE);
  clone.commit();
  origin.git("config", "receive.denyCurrentBranch", "ignore");
  clone.git("push", "--quiet");
  expect(report(clone)).not.toMatch(CAUSE);
});
