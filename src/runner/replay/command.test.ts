import { createHash } from "node:crypto";
import process from "node:process";
import { expect, test } from "vitest";
import { COUNTER, scenariosOf } from "../../../test/cli.ts";
import { ReplayCommands } from "./command.ts";

const commands = new ReplayCommands(COUNTER, { modules: [] });

function onPlatform<T>(value: NodeJS.Platform, action: () => T): T {
  const { platform } = process;
  Object.defineProperty(process, "platform", { value });
  try {
    return action();
  } finally {
    Object.defineProperty(process, "platform", { value: platform });
  }
}

test.each([
  ["linux", "Ann's reports/a.json", "'Ann'\\''s reports/a.json'"],
  ["win32", "reports/a.json", "reports/a.json"],
  ["win32", "Ann's reports\\a.json", `"Ann's reports\\a.json"`],
  ["win32", 'a "b" & c\\', '"a ""b"" & c\\\\"'],
] as const)("on %s, a command has %s as %s", (platform, file, quoted) => {
  expect(onPlatform(platform, () => commands.forFailureFile(file, false))).toBe(`npx seatrial replay ${quoted}`);
});

test("a scenario that cmd.exe would refuse is inline only on other systems", () => {
  const small = scenariosOf("quick", 1, 1)[0]!;
  const name = createHash("shake128", { outputLength: 7000 }).digest("hex");
  const large = { ...small, faults: [{ kind: "kill", atMs: 0, target: name, downMs: 1 } as const] };
  expect(onPlatform("linux", () => commands.forScenario({ scenario: large }, false))?.length).toBeGreaterThan(8191);
  expect(onPlatform("win32", () => commands.forScenario({ scenario: large }, false))).toBeNull();
  expect(onPlatform("win32", () => commands.forScenario({ scenario: small }, false))).toContain("--inline");
});
