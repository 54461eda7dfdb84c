import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";

export interface ManifestFile {
  /** The path that messages show. */
  readonly path: string;
  readonly text: string;
  /** Only if a tool has rendered the text. */
  readonly sourceOf?: SourceOf;
  /**
   * Only for a chart: renders its next upgrade, if this template draws random values and cannot look up the old ones.
   * Null: it does not, or the chart refuses such an upgrade.
   */
  readonly redraw?: (template: string) => string | null;
}

/** A line of the user's files. Lines count from 1. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** Finds the source of a field of a rendered object, which is at this line of the rendered text. */
export type SourceOf = (object: unknown, path: readonly (string | number)[], line: number) => SourceLine;

/** An object as `kubectl apply` would send it: without what a server sets, and with a namespace if its kind has one. */
export interface ManifestObject {
  readonly object: KubeObject;
  readonly file: string;
  /** Its first line; lines count from 1. */
  readonly line: number;
}

/** An error or a warning about a manifest. */
export interface ManifestDiagnostic {
  /** The object that is meant; left out: none can be named. */
  readonly object?: { readonly kind: string; readonly namespace: string; readonly name: string };
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** `spec.containers[0].image`; empty for the whole file or object. */
  readonly field: string;
  /** In the words of the API or of kubectl: `Deployment.apps "web" is invalid: spec.replicas: Invalid value: …`. */
  readonly message: string;
}

export interface Manifests {
  /** The objects without errors, in the order of the files and of their lines. */
  readonly objects: readonly ManifestObject[];
  readonly warnings: readonly ManifestDiagnostic[];
  readonly flaws: readonly ManifestDiagnostic[];
  /** Whether no model acts on any of the objects. */
  readonly nothingRuns: boolean;
}

/** Manifests, with what `check` needs to know beyond their objects. */
export interface Installation extends Manifests {
  /** All objects as they are written, with owners and statuses, those that are left out included. */
  readonly stored: readonly KubeObject[];
  /** The line of a field, such as `spec.ports[0].port`, or of its nearest parent. Null: there is no such object. */
  locate(object: Required<ManifestDiagnostic>["object"], field?: string): SourceLine | null;
}
