import { API_RULES, type ApiRules } from "../../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../../models/apiserver/kinds/custom/strategy.ts";
import { checkRules, validateByRules } from "../cel/index.ts";
import { compileRe2 } from "../re2.ts";

/**
 * The strategies of all kinds. Those of custom resources and their definitions also support Go's regular expressions
 * and CEL rules.
 */
export const strategyWithRules: ApiRules["strategyFor"] = withSchemaLibraries(API_RULES.strategyFor, {
  compilePattern: compileRe2,
  rules: { validate: validateByRules, check: checkRules },
});
