import { API_RULES, type ApiRules, type ApiServerTypes, apiServerOf } from "../../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../../models/apiserver/kinds/custom/strategy.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import { STORED_OBJECTS } from "../../../../properties/cluster/stored-objects.ts";
import { rulesWithCel } from "../http/admission-rules.ts";
import { compileRe2 } from "../re2.ts";

/** Patterns in the schemas of custom resources are Go's. */
const strategyFor = withSchemaLibraries(API_RULES.strategyFor, { compilePattern: compileRe2 });

/** An API server as in all clusters, with some rules of its own. */
export function apiServerWith(rules: Partial<ApiRules>): Machine<ApiServerTypes> {
  return apiServerOf({ ...API_RULES, strategyFor, ...STORED_OBJECTS, ...rules });
}

/** In a module of its own, so that a suite with edits in other models keeps this very machine. */
export const API_SERVER = apiServerWith({});

/** That of a cluster with the default admission plugins. It runs admission policies and the rules of custom resources. */
export const API_SERVER_WITH_CEL = apiServerWith(rulesWithCel(false));
