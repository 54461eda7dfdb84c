import type { Json, MicroTime, ResourceVersion, Time } from "../../../../../models/machinery/kinds/index.ts";

/** meta.k8s.io/v1: how an API server shows objects to people (apimachinery pkg/apis/meta/v1/types.go). */
export interface Table {
  readonly kind: "Table";
  readonly apiVersion: "meta.k8s.io/v1";
  readonly metadata: TableMeta;
  /**
   * The table's columns. Null if the request asked for no headers, or an earlier event of the same watch already
   * included them.
   */
  readonly columnDefinitions: readonly TableColumn[] | null;
  readonly rows: readonly TableRow[];
}

/** The metadata of the list that a table shows. */
export interface TableMeta {
  readonly resourceVersion?: ResourceVersion;
  readonly continue?: string;
  readonly remainingItemCount?: number;
}

export interface TableColumn {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly description: string;
  /** The column's priority. Columns with a priority above 0 are shown only with `-o wide`. */
  readonly priority: number;
}

export interface TableRow {
  readonly cells: readonly Cell[];
  readonly conditions?: readonly object[];
  readonly object: object | null;
}

export type Cell = Json;

/** How long ago a time was, in words: `2m30s`. */
export type Age = (time: Time | MicroTime | undefined) => string;
