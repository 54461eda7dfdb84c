import { API_RULES, type ApiRules } from "../../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../../models/apiserver/kinds/custom/strategy.ts";
import { checkRules, validateByRules } from "../cel/index.ts";
import { compileRe2 } from "../re2.ts";

/**
 * Returns the API server's strategy (defaulting and validation) for a resource. The strategies for custom resources and
 * their definitions also support Go's regular expressions and CEL validation rules.
 */
export const strategyWithRules: ApiRules["strategyFor"] = withSchemaLibraries(API_RULES.strategyFor, {
  compilePattern: compileRe2,
  rules: { validate: validateByRules, check: checkRules },
});
