/**
 * The lenient validation rules needed to replay a recording of release 366bd7d. That release validated less than a real
 * API server does.
 */
import { API_RULES, type ApiRules } from "../../../models/apiserver/index.ts";
import { customStrategy, kindStrategy } from "../../../models/apiserver/kinds/base.ts";
import { CUSTOM_RESOURCE_DEFINITION } from "../../../models/apiserver/kinds/custom/definition.ts";
import { NO_LIBRARIES, type SchemaLibraries } from "../../../models/apiserver/kinds/custom/libraries.ts";
import { definedStrategy } from "../../../models/apiserver/kinds/custom/strategy.ts";
import type { FieldError, Strategy } from "../../../models/apiserver/strategy.ts";
import { DEFINITIONS, KNOWN_RESOURCES, resourceNamed } from "../../../models/machinery/resources.ts";
import { checkRules, validateByRules } from "../cluster/cel/index.ts";
import { rulesWithCel } from "../cluster/http/admission-rules.ts";
import type { ClusterSpec } from "../cluster/scenario/schema.ts";

/**
 * The resources for which release 366bd7d had specific validation rules. It checked other built-in resources only
 * against their types.
 */
const CHECKED = new Set([...KNOWN_RESOURCES.map(({ name }) => name), "ingresses.networking.k8s.io"]);

const NOT_EVALUATED = /rule compile error: | (evaluating|for) rule: /;

/**
 * Schema validation as in release 366bd7d: patterns are JavaScript regular expressions, and a pattern or rule that
 * cannot be evaluated passes.
 */
const LIBRARIES: SchemaLibraries = {
  compilePattern(pattern) {
    const compiled = NO_LIBRARIES.compilePattern(pattern);
    return typeof compiled === "string" ? { test: () => true } : compiled;
  },
  rules: {
    validate(schema, value, old) {
      const { errors, warnings } = validateByRules(schema, value, old);
      return { errors: errors.filter(({ message }) => !NOT_EVALUATED.test(message)), warnings };
    },
    check: checkRules,
  },
};

/**
 * Returns whether release 366bd7d would have reported this validation error in a CustomResourceDefinition. It checked
 * only the names, the versions, and the presence of types.
 */
function wasChecked({ field, reason }: FieldError): boolean {
  if (reason === "FieldValueTypeInvalid") return !field.includes(".default");
  if (reason === "FieldValueRequired" && /\.(openAPIV3Schema|type|items)$/.test(field)) return true;
  return /^(metadata\.name|spec\.(group|scope|versions|names\.(plural|singular|kind|listKind)))$/.test(field);
}

function definitionStrategy(): Strategy {
  const { resource } = API_RULES.strategyFor(resourceNamed(DEFINITIONS));
  const { validate, validateUpdate: _, validateStatus: __, ...rules } = CUSTOM_RESOURCE_DEFINITION;
  return kindStrategy(resource, {
    ...rules,
    validate(definition, errors) {
      const all: FieldError[] = [];
      validate!(definition, all);
      errors.push(...all.filter(wasChecked));
    },
  });
}

const DEFINITION = definitionStrategy();

export const RELEASED_RULES: Partial<ApiRules> = {
  ...rulesWithCel(true),
  isAsReleased: true,
  strategyFor(resource, object, definition) {
    if (resource.name === DEFINITIONS) return DEFINITION;
    if (CHECKED.has(resource.name)) return API_RULES.strategyFor(resource, object);
    // Definitions in the groups of Kubernetes had no effect.
    if (definition === undefined || resource.name.endsWith(".k8s.io")) return customStrategy(resource, object);
    return definedStrategy(resource, definition, undefined, LIBRARIES);
  },
};

const ATTACHER = "persistentvolume-attach-detach";

export function withReleasedSettings(spec: ClusterSpec): ClusterSpec {
  const { config } = spec;
  const settings = config.controllers[ATTACHER];
  if (settings === undefined) return spec;
  const controllers = { ...config.controllers, [ATTACHER]: { ...settings, trustsCache: true } };
  return { ...spec, config: { ...config, controllers } };
}
