/** One thing that a user does. A custom resource is named as `name` or `Kind/name`. */
export type ResourceStep =
  /** A whole object, or the name of a sample or of an object that an earlier step has created. */
  | { readonly create: object | string }
  /** `patch` is a JSON merge patch, such as `{ spec: { replicas: 3 } }`. */
  | { readonly edit: string; readonly patch: object }
  | { readonly delete: string };
