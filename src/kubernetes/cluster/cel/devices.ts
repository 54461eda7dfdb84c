/** Compiles the selectors of devices (dynamic-resource-allocation cel/compile.go). Nothing here evaluates them. */
import type { SelectorCompiler } from "../../../../models/apiserver/kinds/devices/selectors.ts";
import { compile, describeUncompiled } from "./language/program.ts";
import { ANY, BOOL, formatType, mapOf, plainType, STRING, structType, type Type } from "./language/types.ts";
import { environmentWith } from "./library/environment.ts";

const sized = (type: Type, sizeMax: number): Type => ({ ...type, sizeMax });

/** Returns the type of a two-level map of device attributes or capacities, keyed by domain and then by name. */
function byDomain(value: Type, field?: () => Type): Type {
  const byName = { ...sized(mapOf(sized(STRING, 32), value), 32), ...(field === undefined ? {} : { field }) };
  return sized(mapOf(sized(STRING, 63), byName), 32);
}

const ATTRIBUTE = sized(ANY, 64);

const FIELDS: ReadonlyMap<string, Type> = new Map([
  ["driver", sized(STRING, 63)],
  ["allowMultipleAllocations", sized(BOOL, 1)],
  // An estimate knows the size of an attribute also if it is selected as a field.
  ["attributes", byDomain(ATTRIBUTE, () => ATTRIBUTE)],
  ["capacity", byDomain(plainType("kubernetes.Quantity"))],
]);

const DEVICE = structType("kubernetes.DRADevice", (name) => FIELDS.get(name));

export const compileSelector: SelectorCompiler = (expression) => {
  const program = compile(expression, { ...environmentWith([["device", DEVICE]]), hasBind: true });
  if (program.kind !== "program") return describeUncompiled(program);
  if (program.type.name !== BOOL.name && program.type.name !== ANY.name)
    return `must evaluate to bool or the unknown type, not ${formatType(program.type)}`;
  return { cost: program.estimate(DEVICE) };
};
