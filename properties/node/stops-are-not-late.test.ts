import { expect, test } from "vitest";
import { KubeletDrill, real } from "./kubelet/testing.ts";
import { stopsAreNotLate } from "./stops-are-not-late.ts";

test("a pod is terminated at its deadline, and when it is deleted", () => {
  const drill = () =>
    new KubeletDrill(stopsAreNotLate, { activeDeadlineSeconds: 5 }).report({ startTime: "2026-01-01T00:00:00Z" });
  expect(drill().tick(4).violated).toBeNull();
  expect(drill().tick(6).violated).toBe("kubelet-1 does not terminate pod default/web, which is past its deadline");
  expect(drill().pod({ deleting: true }).tick(1).violated).toMatch(/shows as deleted/);
});

test("a container with a new image is stopped", () => {
  const drill = () => new KubeletDrill(stopsAreNotLate).runs(real("main", { image: "web:0" }));
  expect(drill().ask("stopContainer", { containerId: "main" }).tick(1).violated).toBeNull();
  expect(drill().tick(1).violated).toMatch(/does not stop container main .* for its new image/);
});

test("containers without a pod are found by the next housekeeping", () => {
  const drill = () => new KubeletDrill(stopsAreNotLate, null).runs(real("main"));
  expect(drill().tick(1, 2).violated).toBeNull();
  expect(drill().tick(1, 4).violated).toMatch(/which has no pod/);
});
