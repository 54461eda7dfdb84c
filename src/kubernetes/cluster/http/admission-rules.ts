/** The API server rules that run admission policies, and that validate policy and webhook objects. */
import { registrationStrategy } from "../../../../models/apiserver/admission/dynamic/kinds.ts";
import { type AdmissionLibraries, GROUP } from "../../../../models/apiserver/admission/dynamic/types.ts";
import type { ApiRules } from "../../../../models/apiserver/index.ts";
import { withCompiledSelectors } from "../../../../models/apiserver/kinds/devices/selectors.ts";
import type { Strategy } from "../../../../models/apiserver/strategy.ts";
import { compileSelector, EXPRESSIONS } from "../cel/index.ts";
import { toRequestedVersion, toStoredVersion } from "./conversions.ts";
import { BUILT_IN_RESOURCES } from "./discovery/resources.ts";
import { strategyWithRules } from "./validation-rules.ts";

const SELECTING = ["deviceclasses", "resourceclaims", "resourceclaimtemplates"].map(
  (name) => `${name}.resource.k8s.io`,
);

const versionsOf = (resource: string) => BUILT_IN_RESOURCES.filter(({ name }) => name === resource);

const dynamicAdmission: AdmissionLibraries = {
  expressions: EXPRESSIONS,
  versionsOf: (resource) => versionsOf(resource).map(({ apiVersion }) => apiVersion),
  convert(resource, object, wanted) {
    const [from, to] = [object.apiVersion, wanted].map((version) =>
      versionsOf(resource).find(({ apiVersion }) => apiVersion === version),
    );
    return from === undefined || to === undefined ? object : toRequestedVersion(to, toStoredVersion(from, object));
  },
};

/**
 * Returns the API server rules with CEL support, which custom resources, admission and device selectors use.
 *
 * @param allowsHttp whether a webhook may have a URL without TLS, which is how simulated programs serve webhooks
 */
export function rulesWithCel(allowsHttp: boolean): Pick<ApiRules, "strategyFor" | "dynamicAdmission"> {
  const strategies = new Map<string, Strategy | undefined>();
  return {
    dynamicAdmission,
    strategyFor(resource, object, definition) {
      const { name, group } = resource;
      if (group === GROUP && !strategies.has(name))
        strategies.set(name, registrationStrategy(name, EXPRESSIONS, allowsHttp));
      if (SELECTING.includes(name) && !strategies.has(name))
        strategies.set(name, withCompiledSelectors(strategyWithRules(resource), compileSelector));
      return strategies.get(name) ?? strategyWithRules(resource, object, definition);
    },
  };
}
