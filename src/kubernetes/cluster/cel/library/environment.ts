/** The environment of Kubernetes 1.36 (apiserver cel/environment/base.go). */
import type { Environment } from "../language/checker.ts";
import type { Overload } from "../language/functions.ts";
import { DURATION, DYN, listOf, mapOf, optionalOf, plainType, TIMESTAMP, type Type } from "../language/types.ts";
import { authorizer } from "./authorizer.ts";
import { conversions } from "./conversions.ts";
import { formats } from "./formats.ts";
import { interpolation } from "./interpolation.ts";
import { lists } from "./lists.ts";
import { network } from "./network.ts";
import { operators } from "./operators.ts";
import { optionals } from "./optionals.ts";
import { quantities } from "./quantities.ts";
import { semvers } from "./semver.ts";
import { strings } from "./strings.ts";
import { times } from "./time.ts";

const LIBRARIES = [
  operators,
  conversions,
  times,
  lists,
  strings,
  interpolation,
  optionals,
  network,
  quantities,
  semvers,
  formats,
  authorizer,
];

const TYPES: ReadonlyMap<string, Type> = new Map(
  [
    ..."bool bytes double int uint string null_type type net.IP net.CIDR".split(" ").map((name) => plainType(name)),
    DURATION,
    TIMESTAMP,
    listOf(DYN),
    mapOf(DYN, DYN),
    optionalOf(DYN),
  ].map((type) => [type.name, type]),
);

/** The overloads of all library functions, by name. They are built on first use, as most clusters have no expressions. */
let functions: Environment["functions"] | undefined;

const byName = (overloads: readonly Overload[]) => Map.groupBy(overloads, ({ name }) => name);

/**
 * Returns an environment with Kubernetes' functions and types, and the given variables. `more` adds functions and types
 * that only some kinds of expression may use.
 */
export function environmentWith(
  variables: Iterable<readonly [string, Type]>,
  more?: { readonly functions: readonly Overload[]; readonly typeNamed: Environment["typeNamed"] },
): Environment {
  functions ??= byName(LIBRARIES.flatMap((library) => library()));
  return {
    functions: more === undefined ? functions : byName([...functions.values(), more.functions].flat()),
    variables: new Map(variables),
    typeNamed: (name) => TYPES.get(name) ?? more?.typeNamed(name),
  };
}
