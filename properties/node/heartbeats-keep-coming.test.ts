import { expect, test } from "vitest";
import { heartbeatsKeepComing } from "./heartbeats-keep-coming.ts";
import { KubeletDrill } from "./kubelet/testing.ts";

function renews(run: KubeletDrill, leaseDurationSeconds = 40, renewTime = "2026-01-01T00:00:10Z"): KubeletDrill {
  const lease = { metadata: {}, spec: { holderIdentity: "node-1", leaseDurationSeconds, renewTime } };
  return run.call({ verb: "update", resource: "leases", object: lease });
}

test("the lease is renewed every 10 s, with its duration", () => {
  const drill = () => new KubeletDrill(heartbeatsKeepComing).tick(1, 9);
  expect(renews(drill()).tick(1, 9).violated).toBeNull();
  expect(drill().tick(2).violated).toBe("kubelet-1 has not renewed its lease for 11 s");
  expect(renews(drill(), 4).violated).toMatch(/its duration/);
  expect(renews(drill(), 40, "2026-01-01T00:00:09Z").violated).toMatch(/the time/);
});

test("the status is reported every five minutes", () => {
  const run = new KubeletDrill(heartbeatsKeepComing).step({ node: { isRegistered: true, leaseIsBusy: true } });
  expect(run.tick(1, 305).violated).toBeNull();
  expect(run.tick(10).violated).toMatch(/has not reported its node for 315 s/);
});
