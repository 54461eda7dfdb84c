import { afterAll, expect, test } from "vitest";
import { inProcess } from "../../../test/cli.ts";
import { Repository } from "../../../test/repository.ts";

const project = new Repository();
afterAll(() => project.remove());
project.write({
  "package.json": "{}",
  "s.mjs": `
    import { always, simulate } from "seatrial";
    const machine = {
      disk: { empty: 0, write: (disk) => disk, pieces: (record) => [record] },
      boot: () => ({ state: { log: [] }, effects: [] }),
      step: (state, { id }) => ({ state: { log: [{ term: 1 }] }, effects: [{ kind: "reply", id, response: {} }] }),
    };
    const define = (name, holds) =>
      simulate(name, { machine, processes: { a: {} }, faults: [], request: () => ({}), properties: [always("p", holds)] });
    define("right", ([a]) => !a.state.log.some((entry) => entry.term < 1));
    define("nested", ([a]) => !a.state.log.some((entry) => entry.trem < 1));
    define("field", ([a]) => !(a.state.lgo < 1));
    define("id", (nodes) => !nodes.some(({ id, state }) => id === "b" && state.log.length > 1));`,
});

const output = async (command: string) => (await inProcess(command.split(" "), project.top)).stdout;

test("verify and merged shards doubt the conditions with a mistake, and only those", async () => {
  for (const part of [1, 2])
    await output(`run s.mjs --workers 1 --seed 1 --runs 6 --shard ${part}/2 --json ${part}.json`);
  for (const command of ["verify s.mjs --workers 1 --bounds requests=2 --no-coverage", "report 1.json 2.json"]) {
    const text = await output(command);
    expect(text.match(/\w+: the condition "p"( [\w.]+){2}/g), text).toEqual([
      'nested: the condition "p" compares the',
      'field: the condition "p" reads state.lgo',
      'id: the condition "p" read no',
    ]);
    expect(text).toMatch(/Verdict: HOLDS .*with a condition that may check nothing/);
  }
});
