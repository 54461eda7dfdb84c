import { mkdirSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { InstalledProject } from "../package.ts";

test("the installed package refuses to run while it has an unpacked source of a model, whose edit it would ignore", async () => {
  const project = await InstalledProject.create();
  const models = "node_modules/seatrial/models";
  const replay = "replay --suite raft --seed 1 --run 0";
  mkdirSync(project.at(models), { recursive: true });
  const unpack = ["-xzf", "node_modules/seatrial/dist/archives/models.tar.gz", "-C", models, "raft/step.ts"];
  expect(project.run("tar", unpack).status).toBe(0);
  for (const command of ["run raft --runs 1 --no-corpus --workers 1", replay])
    expect(project.seatrial(command.split(" "))).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(`${models}/raft/step.ts: an installed seatrial runs compiled code`),
    });
  rmSync(project.at(models, "raft/step.ts"));
  expect(project.seatrial(replay.split(" ")).status).toBe(0);
});
