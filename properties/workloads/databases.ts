import type { KubeObject } from "../../models/machinery/kinds/index.ts";

/** The name of the Database for which the operator has made a pod or a claim. */
export function databaseNameOf(object: KubeObject | undefined): string | undefined {
  return object?.metadata.labels?.["example.com/database"];
}
