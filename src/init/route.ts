import type { Body } from "./bodies.ts";

export interface Route {
  readonly method: string;
  /** With `:name` where something is to be filled in. */
  readonly path: string;
  /** Whether a middleware or a guard seems to ask for a login. */
  readonly needsLogin?: boolean;
  /** Null: nothing shows what it expects. */
  readonly body?: Body | null;
}
