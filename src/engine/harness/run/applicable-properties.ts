import { type Remark, remark } from "../../checkers/remarks.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";

type PropertiesOfSuite = Pick<AnySuite, "properties" | "propertiesOf">;

/** Returns the properties of a suite that apply to a scenario. Unless it is a component run, that is all of them. */
export function applicableProperties(suite: PropertiesOfSuite, scenario: Scenario): AnySuite["properties"] {
  const ids = suite.propertiesOf?.(scenario, suite.properties);
  return ids === undefined ? suite.properties : suite.properties.filter(({ id }) => ids.includes(id));
}

/** Returns the remark that names the properties of a component run. Any other scenario has no such remark. */
export function remarksOnComponent(suite: PropertiesOfSuite, scenario: Scenario): readonly Remark[] {
  if (suite.propertiesOf?.(scenario) === undefined) return [];
  const ids = applicableProperties(suite, scenario).flatMap(({ id, kind }) => (kind === "sometimes" ? [] : id));
  const checked =
    ids.length === 0 ? "no property of this suite applies" : `only these properties apply: ${ids.join(", ")}`;
  return [remark("component/alone", "", checked)];
}

export function remarksOnTolerated({ tolerates = [] }: Scenario): readonly Remark[] {
  return tolerates.length === 0 ? [] : [remark("property/tolerated", tolerates)];
}
