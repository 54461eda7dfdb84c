import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness } from "./kubelet/testing.ts";
import { statusWritesAreDue } from "./status-writes-are-due.ts";

const READY = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };

function write(status: Loose = READY, metadata: Loose = { uid: "Pod-web" }): Loose {
  return {
    verb: "patch",
    resource: "pods",
    subresource: "status",
    namespace: "default",
    name: "web",
    patch: { metadata, status },
  };
}

/** The API shows the pod as unready at this version. */
const unready = (run: KubeletHarness, version: number) => run.pod({ metadata: { resourceVersion: `${version}` } });
const computed = () => unready(new KubeletHarness(statusWritesAreDue, null), 1).report(READY);

test("a write has the UID and the latest status", () => {
  expect(computed().call(write()).violated).toBeNull();
  expect(computed().call(write(READY, {})).violated).toBe(
    "kubelet-1 writes a status of pod default/web without its UID",
  );
  expect(computed().call(write({ phase: "Pending" })).violated).toMatch(/not the latest/);
});

test("a status is written again after 10 s if its write has failed, or another writer has changed it", () => {
  const written = () => computed().call(write()).answered(write(), 3, { status: READY });
  expect(unready(written(), 2).tick(1, 11).violated).toBeNull();
  expect(unready(written(), 4).tick(1, 9).violated).toBeNull();
  expect(unready(written(), 4).tick(1, 11).violated).toMatch(/although the API shows another/);
  expect(computed().call(write()).tick(1, 11).violated).toMatch(/although the API shows another/);
});

test("a write removes the reason that a condition had", () => {
  const status = { ...READY, conditions: [{ type: "Ready", status: "True", reason: "ContainersNotReady" }] };
  expect(computed().call(write()).answered(write(), 3, { status }).violated).toMatch(/leaves parts of the old one/);
});

test("a status that was right for a while between two ticks gets another period", () => {
  const run = unready(computed().call(write()).answered(write(), 3, { status: READY }), 4).tick(1, 9);
  run.pod({ metadata: { resourceVersion: "5" }, status: READY });
  expect(unready(run, 6).tick(2).violated).toBeNull();
});

test.each([{ message: "other" }, { reason: "Other" }, { hostIP: "192.0.2.1" }, { startTime: "2026-01-01T00:00:09Z" }])(
  "a status is written again after another writer has set %o",
  (change) => {
    const own = { ...READY, hostIP: "192.168.0.1", startTime: "2026-01-01T00:00:00Z" };
    const left = (status: Loose) =>
      computed()
        .report(own, 2)
        .pod({ metadata: { resourceVersion: "4" }, status })
        .tick(1, 11).violated;
    expect(left(own)).toBeNull();
    expect(left({ ...own, ...change })).toMatch(/although the API shows another/);
  },
);
