import type { ApiResponse } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import type { Asking, Halt } from "../admission/dynamic/types.ts";
import { refusal } from "./answers.ts";

/** The effect of a request on an object, decided from the object's current state. */
export type Outcome =
  /** The request writes `object` to the store. If `thenRemove` is true, a second write then deletes the object. */
  | { readonly kind: "put"; readonly object: KubeObject; readonly thenRemove: boolean }
  /** The object is removed. `object` is what the answer shows. */
  | { readonly kind: "remove"; readonly object: KubeObject }
  /** There is no such object, so the request creates this one. */
  | { readonly kind: "create"; readonly object: KubeObject }
  /** An admission webhook has to be asked first. */
  | { readonly kind: "ask"; readonly ask: Asking }
  /** Nothing is written: the request is refused, or the object is already as it should be. */
  | { readonly kind: "answer"; readonly response: ApiResponse };

/** The outcome of a request that admission or a conversion has stopped. */
export function halted(halt: Halt): Outcome {
  return halt.kind === "ask" ? halt : refusal(halt.status);
}
