/** The coverage and the figures of a campaign of one controller, as its user reads them. */
import { readFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { inProcess } from "../../../test/cli.ts";
import { Repository } from "../../../test/repository.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";

const SCENARIO = `
title: A ReplicaSet scales down pods that have an init container
suite: control-plane
component: replicaset
system:
  objects:
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web }
      spec:
        replicas: 1
        selector: { matchLabels: &labels { app: web } }
        template:
          metadata: { labels: *labels }
          spec: &pod
            initContainers: [{ name: setup, image: "setup:v1" }]
            containers: [{ name: main, image: "app:v1" }]
    - { apiVersion: v1, kind: Pod, metadata: { name: web-1, labels: *labels }, spec: *pod }
    - { apiVersion: v1, kind: Pod, metadata: { name: web-2, labels: *labels }, spec: *pod }
phases: { chaosMs: 2100 }
`;
const GAP = /the condition was never false in restartsOf\n.*if \(restartPolicy === "Always"\)/;

const project = new Repository();
afterAll(() => project.remove());

const seatrial = (command: string) => inProcess(command.split(" "), project.top);
const read = (name: string) => readFileSync(project.at(`reports/${name}`), "utf8");
const RUN = "run control-plane --component replicaset --runs 1 --seed 1 --workers 1";

test("the reports lead with the controller, count its runs, and lose a gap to a named scenario", async () => {
  const { status, stdout } = await seatrial(`${RUN} --coverage --min-coverage subject-lines=70`);
  expect(status, stdout).toBe(0);
  expect(stdout).toMatch(/Coverage .*\n {2}control-plane: replicaset .*\n {2}all code /);
  expect(stdout).toMatch(/Largest gaps .*\n {2}models\/controllers\/replicaset\/.*Other code/s);
  expect(read("last-run.md")).toMatch(
    /control-plane: replicaset.*\n {4}models\/controllers\/replicaset\/.*Other code/s,
  );
  const page = read("campaign.html");
  expect(page).toMatch(/<dt>of lines under test<\/dt><dd>[7-9]\d %.*Not executed in replicaset.*Other code/s);
  expect(page).toMatch(/<dt>virtual time<\/dt><dd>\d+ min.*<dt>faults injected<\/dt><dd>[1-9]/);
  expect((await seatrial("report --min-coverage lines=70")).status).toBe(3);
  const verbose = (await seatrial("report --verbose")).stdout;
  expect(verbose).toMatch(GAP);
  expect(verbose).toMatch(/\n +component runs +120 +\d+ min \d+ s +[1-9]/);
  const before = JSON.parse(read("last-run.json")) as CampaignResult;
  expect(before.suites[0]).toMatchObject({ runs: 1, virtualSeconds: 0, faults: {} });

  project.write({ "scenarios/control-plane/scale-down-with-init-containers.yaml": SCENARIO });
  expect((await seatrial(`${RUN} --coverage`)).status).toBe(0);
  expect((await seatrial("report --verbose")).stdout).not.toMatch(GAP);
  const after = JSON.parse(read("last-run.json")) as CampaignResult;
  expect([after.suites[0]!.corpus - before.suites[0]!.corpus, after.hash]).toEqual([1, before.hash]);
});
