/** What a recording of release 366bd7d needs to replay: that release checked less than a real API server does. */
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

/** The resources that had rules of their own. Other built-in ones were checked only by their types. */
const CHECKED = new Set([...KNOWN_RESOURCES.map(({ name }) => name), "ingresses.networking.k8s.io"]);

const NOT_EVALUATED = /rule compile error: | (evaluating|for) rule: /;

/** Patterns were JavaScript's. A pattern or a rule that could not be evaluated passed. */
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

/** Of a definition, only the names, the versions, and the presence of types were checked. */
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
