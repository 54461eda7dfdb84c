import { expect, test } from "vitest";
import { watchPreviousValue } from "./watch-previous-value.ts";
import { eventOf, WatchStory } from "./watch-testing.ts";

const story = () => new WatchStory(watchPreviousValue);

const withWatch = () => story().open({ prevKv: true }).put("a", "a").delete("a").put("a");
const before = (run: WatchStory, revision: number) => run.events(revision)[0]!.kv;
const told = (run: WatchStory) => [
  eventOf(before(run, 2)),
  eventOf(before(run, 3), before(run, 2)),
  eventOf(before(run, 4), before(run, 3)),
  eventOf(before(run, 5)),
];

test("holds when it is the value at the revision before, and missing for a new key", () => {
  const run = withWatch();
  expect(run.respond({ events: told(run) }).violated).toBeNull();
});

test("violated when it is wrong, is missing, or was not asked for", () => {
  const run = withWatch();
  const [created, , deleted] = told(run);
  expect(run.respond({ events: [created!, eventOf(before(run, 3))] }).violated).toMatch(
    /is not told the previous value of "a"/,
  );
  const other = withWatch();
  const wrong = eventOf(deleted!.kv, before(run, 2));
  expect(other.respond({ events: [...told(run).slice(0, 2), wrong] }).violated).toMatch(
    /prevKv.value: expected "a3", got "a2"/,
  );
  const none = story().open().put("a", "a");
  expect(none.respond({ events: told(run).slice(0, 2) }).violated).toMatch(
    /prevKv: expected null, got \{"key":"a","value":"a2","createRevision":2,"modRevision":2,"version":1,"lease":0\}/,
  );
});

test("may be missing only if it is compacted", () => {
  const run = withWatch().compact(3);
  expect(run.respond({ events: [eventOf(before(run, 3))] }).violated).toBeNull();
  expect(run.respond({ events: [eventOf(before(run, 4))] }).violated).toMatch(/is not told the previous value of "a"/);
});
