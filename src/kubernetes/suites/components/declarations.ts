/** Reads and checks the field `components`, by which a property declares the component runs that it judges. */
import type { ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { COMPONENT_NAMES, type ComponentName } from "../../../../properties/cluster/components.ts";
import { expectedOneOf } from "../../../engine/harness/suite/schema.ts";
import type { DeclarationError } from "../../../engine/harness/suite/search-hooks.ts";

const ADVICE =
  'list the components that it can judge alone, as in components: ["job"], or write components: "cluster" if it needs a whole cluster';

/** The declarations of a built-in suite and its copies. */
export class Declarations {
  readonly #builtIn: ReadonlyMap<string, ClusterProperty>;

  /** @throws Error if one of the built-in properties has no valid declaration */
  constructor(builtIn: readonly ClusterProperty[]) {
    this.#builtIn = new Map(builtIn.map((property) => [property.id, property]));
    for (const property of builtIn) {
      const error = this.errorIn(property);
      if (error !== null) throw new Error(error.message);
    }
  }

  /** Returns the ids of the properties that judge a component. Situations check nothing, so they never apply alone. */
  idsFor(component: ComponentName, properties: readonly ClusterProperty[]): readonly string[] {
    const own = properties.filter((property) => {
      const components = this.#componentsOf(property);
      return Array.isArray(components) && components.includes(component);
    });
    return own.some(({ kind }) => kind !== "sometimes") ? own.map(({ id }) => id) : [];
  }

  errorIn(property: ClusterProperty): DeclarationError | null {
    const components = this.#componentsOf(property);
    if (components === "cluster") return null;
    if (components === undefined)
      return { isMissing: true, message: `the property ${property.id} has no field components; ${ADVICE}` };
    const invalid = (what: string) => ({
      isMissing: false,
      message: `the field components of the property ${property.id} is invalid; ${what}`,
    });
    if (!Array.isArray(components) || components.length === 0) return invalid(ADVICE);
    const at = components.findIndex((name) => !COMPONENT_NAMES.includes(name));
    return at < 0 ? null : invalid(expectedOneOf(COMPONENT_NAMES, String(components[at])));
  }

  /** A user's replacement for a built-in property has that property's declaration, unless it makes its own. */
  #componentsOf({ id, components }: ClusterProperty): ClusterProperty["components"] {
    return components ?? this.#builtIn.get(id)?.components;
  }
}
