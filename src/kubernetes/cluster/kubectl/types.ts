import type { Micros } from "../../../../models/kernel/index.ts";
import type { ObjectName } from "../../../../models/kubectl/types.ts";
import type { ResourceName } from "../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { KubectlCommand } from "../system/requests.ts";
import type { Flags } from "./flags.ts";

/** A command line's view of a cluster. */
export interface KubectlContext {
  /** The calendar time, in microseconds since 2026 began. */
  readonly wallUs: Micros;
  /** All objects of a resource, in all namespaces. */
  objects<O extends KubeObject = KubeObject>(resource: ResourceName): readonly O[];
  /** The text of a file for `-f`; null: there is none. */
  file(path: string): string | null;
}

/**
 * One step of a console command line: a command for the cluster's simulated kubectl process, the object that it
 * concerns, and the message to print when it is done.
 */
export interface CommandStep {
  readonly command: KubectlCommand;
  readonly about: ObjectName;
  /**
   * Returns the message to print when the command has finished.
   *
   * @param before the object before the command, or null if it did not exist
   */
  readonly says: (before: KubeObject | null, after: KubeObject | null) => string;
}

/** The output of a command that keeps printing as the cluster changes. */
export interface OutputStream {
  /** Returns the output since the last call. */
  look(view: KubectlContext): { readonly text: string; readonly hasEnded: boolean };
}

/** The result of a command line. Texts are complete lines without the last line break. */
export type CommandResult =
  | { readonly kind: "printed"; readonly text: string }
  | { readonly kind: "failed"; readonly text: string }
  /** Steps for the caller to execute in order, after it has printed `text`. */
  | { readonly kind: "steps"; readonly text: string; readonly steps: readonly CommandStep[] }
  | { readonly kind: "follows"; readonly following: OutputStream };

/** A parsed kubectl command. */
export interface ParsedCommand {
  /** The words that are neither the command nor flags. */
  readonly words: readonly string[];
  readonly flags: Flags;
  readonly view: KubectlContext;
}

/** Ends a command with a message in the words of kubectl. */
export class CommandError extends Error {}
