/** The resources that admission policies can refer to: built-in resources, and those of CustomResourceDefinitions. */
import { DEFINITIONS, type ResourceNames, STORED_RESOURCES } from "../../../machinery/resources.ts";
import type { ObjectReader } from "../../authorization/authorizer.ts";
import type { Definition, Schema } from "../../kinds/custom/schema.ts";

/** A resource as it is served in one API version. A custom resource also has its schema. */
export type Served = ResourceNames & { readonly schema?: Schema | undefined };

export function servedBy({ metadata, spec }: Definition): readonly Served[] {
  const { group, names, scope, versions } = spec;
  const common = { name: metadata.name, kind: names.kind, group, namespaced: scope !== "Cluster" };
  return versions
    .filter(({ served }) => served === true)
    .map(({ name, schema }) => ({ ...common, apiVersion: `${group}/${name}`, schema: schema?.openAPIV3Schema }));
}

export function findServed(
  objects: Pick<ObjectReader, "list">,
  isWanted: (resource: Served) => boolean,
): Served | undefined {
  const defined = () => (objects.list(DEFINITIONS, "") as readonly Definition[]).flatMap(servedBy);
  return STORED_RESOURCES.find(isWanted) ?? defined().find(isWanted);
}
