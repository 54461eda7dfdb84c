import type { Body } from "./bodies.ts";

export interface Route {
  readonly method: string;
  /** The route's path, with `:name` for each parameter. */
  readonly path: string;
  /** Whether a middleware or a guard seems to ask for a login. */
  readonly needsLogin?: boolean;
  /** The request body that the route expects, or null if the code gives no clue. */
  readonly body?: Body | null;
}
