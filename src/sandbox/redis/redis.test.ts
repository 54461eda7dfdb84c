import { readFileSync } from "node:fs";
import process from "node:process";
import { expect, test } from "vitest";
import { Client } from "./client.ts";
import { Redis } from "./redis.ts";
import { wordsOf } from "./testdata/words.ts";

process.env["FENGARICONF"] = '{"LUA_COMPAT_FLOATSTRING":true}';
const { engine: lua } = await import("./lua.ts");

const read = (name: string) =>
  readFileSync(new URL(`./testdata/${name}`, import.meta.url), "utf8")
    .trim()
    .split("\n");

/** Redis gives the members of these in the order of a hash table. */
const WITHOUT_ORDER = /^(SMEMBERS|SINTER|SUNION|SDIFF|KEYS|SCAN|SPOP|SSCAN)$/;

/** A Redis on a clock that stands still, until somebody waits for it. */
function client(version: 2 | 3) {
  let now = 1_700_000_000_000;
  let later: (() => void)[] = [];
  const redis = new Redis({
    now: () => now,
    random: () => 0.5,
    later: (ms, fn) =>
      later.push(() => {
        now += ms;
        fn();
      }),
    keep() {},
    lua,
  });
  let answer = "";
  const one = new Client(1, (bytes) => {
    answer += bytes;
  });
  one.version = version;
  redis.clients.add(one);
  return (words: readonly string[]) => {
    answer = "";
    redis.take(
      one,
      words.map((word) => Buffer.from(word).toString("latin1")),
    );
    for (const fn of answer === "" ? later : []) fn();
    later = [];
    return answer;
  };
}

test.each([2, 3] as const)("answers as a real Redis does, in version %i of the protocol", (version) => {
  const answers = read(`answers-${version}.txt`);
  const differences: string[] = [];
  let at = 0;
  for (const paragraph of read("commands.txt").join("\n").split("\n\n")) {
    const ask = client(version);
    for (const line of paragraph.split("\n").filter((one) => !one.startsWith("#"))) {
      const words = wordsOf(line);
      const inOrder = (text: string) => (WITHOUT_ORDER.test(words[0]!) ? text.split("\r\n").sort().join() : text);
      const [own, real] = [ask(words), JSON.parse(answers[at++]!) as string];
      if (inOrder(own) !== inOrder(real))
        differences.push(`${line}\n  own  ${JSON.stringify(own)}\n  real ${JSON.stringify(real)}`);
    }
  }
  expect(differences.join("\n")).toBe("");
});
