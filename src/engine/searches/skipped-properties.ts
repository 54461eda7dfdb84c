/** The properties that a campaign does not check, because it is limited to one search or one component. */
import { type ObligationCounts, unmetCounts } from "../checkers/obligations.ts";
import type { CampaignPlan } from "../harness/campaign/campaign.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { componentRuns } from "./component-runs.ts";
import { checkedPropertiesOf } from "./strategies.ts";

type Properties = AnySuite["properties"];

/**
 * Returns the properties that no search of a campaign checks.
 *
 * @param violated the ids of the properties that the campaign has found violated, and so has checked
 */
export function skippedPropertiesOf(suite: AnySuite, plan: CampaignPlan, violated: readonly string[]): Properties {
  const checked = checkedPropertiesOf(suite, plan)?.concat(violated);
  return checked === undefined ? [] : suite.properties.filter(({ id }) => !checked.includes(id));
}

/**
 * Returns an unmet obligation for each property that a campaign of component runs has skipped only because nothing says
 * where it applies. The user may have expected these runs to check it.
 */
export function undeclaredCounts(suite: AnySuite, plan: CampaignPlan, skipped: Properties): ObligationCounts {
  if (!plan.searches?.includes(componentRuns.name)) return {};
  const undeclared = skipped.filter((property) => suite.componentRuns?.declarationError?.(property));
  if (undeclared.length === 0) return {};
  // A copy of a suite may instead assign its property to another component in its own `propertiesOf`.
  const { component: _, ...ofAllComponents } = plan;
  const assigned = componentRuns.propertiesIn!(suite, ofAllComponents);
  return unmetCounts(
    "property/declared",
    undeclared.map(({ id }) => id).filter((id) => !assigned.includes(id)),
  );
}
