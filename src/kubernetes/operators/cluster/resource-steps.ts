/** A step that a user performs on an object, which is named as `name` or `Kind/name`. */
export type ResourceStep =
  /**
   * Creates an object. Give a whole object, or the name of a sample or of an object that an earlier step has created.
   */
  | { readonly create: object | string }
  /** Edits an object. `patch` is a JSON merge patch, such as `{ spec: { replicas: 3 } }`. */
  | { readonly edit: string; readonly patch: object }
  | { readonly delete: string }
  /** Waits for the operator's scheduled work, for a duration such as `"10m"`. */
  | { readonly wait: string };
