import { expect, test } from "vitest";
import { InstalledProject } from "../package.ts";

test("the installed package refuses to run until an edit of a model's source is undone", async () => {
  const project = await InstalledProject.create();
  const file = "node_modules/seatrial/models/raft/step.ts";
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
