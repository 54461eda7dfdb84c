import { expect, test } from "vitest";
import { append, mapSet, orderedMapFrom, vectorFrom } from "../../../models/kernel/index.ts";
import { changesBetween, sortByRelevance } from "./changes.ts";

test("names the smallest parts that have changed, also in maps and vectors", () => {
  const before = {
    term: 1,
    log: vectorFrom(["a"]),
    objects: orderedMapFrom([["web", { replicas: 1, image: "v1" }]]),
    lost: "x",
  };
  const after = {
    term: 1,
    log: append(before.log, "b"),
    objects: mapSet(before.objects, "web", { replicas: 2, image: "v1" }),
  };
  expect(changesBetween(before, after, (_, value) => value, 10)).toEqual([
    { path: "log[1]", before: undefined, after: "b" },
    { path: "objects.web.replicas", before: 1, after: 2 },
    { path: "lost", before: "x", after: undefined },
  ]);
});

test("begins with what a text is about", () => {
  const changes = ["raft.commitIndex", "raft.log[3]", "store.compactRevision"].map((path) => ({
    path,
    before: 1,
    after: 2,
  }));
  const paths = sortByRelevance(changes, "m2 does not hold what it held: compacted up to revision 33").map(
    ({ path }) => path,
  );
  expect(paths).toEqual(["store.compactRevision", "raft.commitIndex", "raft.log[3]"]);
});

test("shows nothing that is concealed", () => {
  const concealed = (key: string, value: unknown) => (key === "data" ? "***" : value);
  expect(changesBetween({ data: { a: "1" } }, { data: { a: "2" } }, concealed, 10)).toEqual([]);
  const added = changesBetween({}, { objects: [{ name: "db", data: "1" }] }, concealed, 10);
  expect(added).toEqual([{ path: "objects", before: undefined, after: [{ name: "db", data: "***" }] }]);
});
