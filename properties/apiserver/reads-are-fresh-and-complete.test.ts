import { expect, test } from "vitest";
import { getRequest, listRequest } from "../../models/machinery/client/requests.ts";
import { statusResponse, tooLargeResourceVersion } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { readsAreFreshAndComplete } from "./reads-are-fresh-and-complete.ts";
import { at, podA, podB } from "./testing.ts";

const harness = () => new ClusterHarness(readsAreFreshAndComplete).put(podA).put(podB).put(podA);

test("a get must not be older than its request", () => {
  const got = (revision: number) => {
    const run = harness();
    return run.done(run.call("kubectl", getRequest("pods", "default", "a")), podA, revision).violated;
  };
  expect(got(4)).toBeNull();
  expect(got(2)).toMatch(/version 2 of default\/a, which was out of date/);
});

test("a list has exactly the selected objects of a fresh version", () => {
  const listed = (version: number, items: readonly Loose[]) => {
    const run = harness();
    const id = run.call("kubectl", listRequest("pods", { fieldSelector: "spec.nodeName=node-1" }));
    const resourceVersion = String(version);
    return run.answer(id, { kind: "list", items, resourceVersion, continue: "", remainingItemCount: -1 }).violated;
  };
  expect(listed(4, [at(podA, 4)])).toBeNull();
  expect(listed(3, [at(podA, 2)])).toMatch(/at least 4 is due/);
  expect(listed(4, [])).toMatch(/without default\/a/);
  expect(listed(4, [at(podA, 4), at(podB, 3)])).toMatch(/default\/b of version 3, which does not belong/);
});

test("the pages of a list have one version, and are complete together", () => {
  const second = (resourceVersion: string, items: readonly Loose[]) => {
    const run = harness();
    const page = (token: string, response: Loose) =>
      run.answer(run.call("kubectl", listRequest("pods", { limit: 1, continue: token })), {
        kind: "list",
        ...response,
      });
    page("", { items: [at(podA, 4)], resourceVersion: "4", continue: "next", remainingItemCount: 1 }).put(podA);
    return page("next", { items, resourceVersion, continue: "" }).violated;
  };
  expect(second("4", [at(podB, 3)])).toBeNull();
  expect(second("5", [at(podB, 3)])).toMatch(/after one of version 4/);
  expect(second("4", [])).toMatch(/without default\/b/);
  expect(second("4", [at(podA, 4)])).toMatch(/does not belong/);
});

test("only a list that names a version may be refused because that is too large", () => {
  const refused = (resourceVersion: string) => {
    const run = harness();
    const id = run.call("kubectl", listRequest("pods", { resourceVersion }));
    return run.answer(id, statusResponse(tooLargeResourceVersion(4, 3))).violated;
  };
  expect(refused("4")).toBeNull();
  expect(refused("")).toMatch(/although it names none/);
});
