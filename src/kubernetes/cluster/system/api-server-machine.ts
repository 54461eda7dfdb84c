import { API_RULES, type ApiRules, type ApiServerTypes, apiServerOf } from "../../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../../models/apiserver/kinds/custom/strategy.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import { STORED_OBJECTS } from "../../../../properties/cluster/stored-objects.ts";
import { rulesWithCel } from "../http/admission-rules.ts";
import { compileRe2 } from "../re2.ts";

/** The strategies of all kinds, with Go's regular expression syntax for patterns in the schemas of custom resources. */
const strategyFor = withSchemaLibraries(API_RULES.strategyFor, { compilePattern: compileRe2 });

/** Returns the standard API server machine with some of its rules replaced. */
export function apiServerWith(rules: Partial<ApiRules>): Machine<ApiServerTypes> {
  return apiServerOf({ ...API_RULES, strategyFor, ...STORED_OBJECTS, ...rules });
}

/**
 * The standard API server machine. It has its own module so that a suite that edits other models still uses this same
 * instance.
 */
export const API_SERVER = apiServerWith({});

/**
 * The API server machine of a cluster with the default admission plugins. It evaluates admission policies and the CEL
 * rules of custom resources.
 */
export const API_SERVER_WITH_CEL = apiServerWith(rulesWithCel(false));
