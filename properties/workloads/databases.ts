import type { KubeObject, PersistentVolumeClaim, Pod } from "../../models/machinery/kinds/index.ts";

/** The name of the Database for which the operator has made a pod or a claim. */
export function databaseNameOf(object: KubeObject | undefined): string | undefined {
  return object?.metadata.labels?.["example.com/database"];
}

/** An instance of a database, as the informers show it. */
export interface Instance {
  readonly name: string;
  readonly pod: Pod | undefined;
  readonly claim: PersistentVolumeClaim | undefined;
}
