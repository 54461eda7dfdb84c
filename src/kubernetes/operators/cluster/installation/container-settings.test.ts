import { expect, test } from "vitest";
import type { Pod } from "../../../../../models/machinery/kinds/index.ts";
import { sentenceOf } from "../../../../engine/checkers/remarks.ts";
import { containerSettings } from "./container-settings.ts";

const settingsOf = (container: object) =>
  containerSettings(
    { spec: { containers: [{ name: "manager", ...container }] }, metadata: {} } as unknown as Pod,
    [],
    () => null,
  );

test.each([
  [`--address=\${ADDRESS:=:8443}`, "--address=:8443", /the default of ADDRESS/],
  [`--gates=a=\${A:-true},b=\${B:=}`, "--gates=a=true,b=", /the default of A.* the default of B/],
  [`--zone=\${ZONE}`, `--zone=\${ZONE}`, /ZONE.* has no default/],
  [`--own=\${OWN:-2}`, `--own=\${OWN:-2}`, /^$/],
  [`--escaped=$\${A:=1}`, `--escaped=\${A:=1}`, /^$/],
])("the argument %s becomes %s", (given, expected, remark) => {
  const { args, remarks } = settingsOf({ args: [given], env: [{ name: "OWN", value: "1" }] });
  expect([args, remarks.map(sentenceOf).join()]).toEqual([[expected], expect.stringMatching(remark)]);
});

test("a variable gets a default only if the placeholder is its whole value", () => {
  const env = [
    { name: "LEVEL", value: `\${LEVEL:=2}` },
    { name: "SCRIPT", value: `echo \${A:-1}` },
  ];
  expect(settingsOf({ env, args: ["-v=$(LEVEL)"] })).toMatchObject({ args: ["-v=2"], env: { SCRIPT: env[1]!.value } });
});
