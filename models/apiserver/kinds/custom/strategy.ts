import type { Json, KubeObject } from "../../../machinery/kinds/index.ts";
import type { ResourceInfo } from "../../../machinery/resources.ts";
import type { FieldType } from "../../../machinery/types/index.ts";
import type { FieldError, Strategy } from "../../strategy.ts";
import { customStrategy } from "../base.ts";
import { required } from "../fields.ts";
import { defaulted, pruned } from "./complete.ts";
import { type Definition, type ScalePaths, type Schema, storedVersionOf, typeOfResource } from "./schema.ts";
import { validate, validateLists } from "./validate.ts";

/** What follows from a definition alone. */
interface Rules {
  readonly schema: Schema | undefined;
  readonly type: FieldType;
  readonly hasStatus: boolean;
  readonly scale: ScalePaths | null;
  readonly namespaced: boolean;
}

/** The rules of definitions, which never change: another version is another object. */
const KNOWN = new WeakMap<KubeObject, Rules>();

function rulesOf(definition: Definition): Rules {
  const known = KNOWN.get(definition);
  if (known !== undefined) return known;
  const version = storedVersionOf(definition);
  const schema = version?.schema?.openAPIV3Schema;
  const rules = {
    schema,
    type: typeOfResource(schema),
    hasStatus: version?.subresources?.status !== undefined,
    scale: version?.subresources?.scale ?? null,
    namespaced: definition.spec.scope !== "Cluster",
  };
  KNOWN.set(definition, rules);
  return rules;
}

/**
 * The strategy of a custom resource that is defined: it has the defaults of its schema, loses fields that the schema does not name, and is
 * checked (apiextensions-apiserver pkg/registry/customresource). Rules in CEL are not checked.
 */
export function definedStrategy(resource: ResourceInfo, definition: KubeObject, _apiVersion?: string): Strategy {
  const { schema, type, hasStatus, scale, namespaced } = rulesOf(definition as Definition);
  const plain = customStrategy({ ...resource, hasStatus, namespaced });
  const own = { ...plain, type, scale };
  if (schema === undefined) return own;
  const value = (object: KubeObject) => object as unknown as Json;
  const check = (object: KubeObject, old: KubeObject | null): readonly FieldError[] => {
    const errors: FieldError[] = [];
    validate(schema, value(object), "", errors, old === null ? undefined : value(old));
    if (errors.length === 0) validateLists(schema, value(object), "", errors);
    return errors;
  };
  return {
    ...own,
    defaults(object) {
      const complete = defaulted(schema, pruned(schema, value(plain.defaults(object)), true));
      return complete as unknown as KubeObject;
    },
    validate(object) {
      const isPlaced = object.metadata.namespace !== undefined;
      const misplaced = namespaced && !isPlaced ? [required("metadata.namespace")] : [];
      return [...misplaced, ...plain.validate(object), ...check(object, null)];
    },
    validateUpdate: (object, old) => [...plain.validateUpdate(object, old), ...check(object, old)],
    validateStatusUpdate: (object, old) => check(object, old),
  };
}
