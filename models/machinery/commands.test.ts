import { expect, test } from "vitest";
import { exitCodeOf, isPause } from "./commands.ts";

test("a script states its exit code only if it has no branches", () => {
  const ofScript = (script: string) => exitCodeOf(["/bin/sh", "-c", script]);
  expect(["exit 3", "sleep 5; exit 1;", "echo a &&\n exit 256\n"].map(ofScript)).toEqual([3, 1, 0]);
  for (const script of [
    "echo exit 1",
    "migrate || exit 1",
    "if a; then exit 0; fi; exit 1",
    "exit $CODE",
    "exec a; exit 1",
  ])
    expect(ofScript(script), script).toBeNull();
  expect([["false"], ["/usr/bin/false"], ["falsehood"], ["python", "-c", "exit 1"]].map(exitCodeOf)).toEqual([
    1,
    1,
    null,
    null,
  ]);
});

test("pause is an image without a command, or a program", () => {
  expect(isPause("registry.k8s.io/pause:3.10", [])).toBe(true);
  expect(isPause("agnhost:2", ["/agnhost", "pause"])).toBe(true);
  expect(isPause("agnhost:2", ["pause"])).toBe(true);
  expect(isPause("example.com/pause/app:1", [])).toBe(false);
  expect(isPause("app:1", ["queue", "pause"])).toBe(false);
});
