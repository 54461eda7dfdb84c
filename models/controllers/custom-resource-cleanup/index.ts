/**
 * Deletes the objects of a custom resource after its CustomResourceDefinition is gone (apiextensions-apiserver
 * pkg/controller/finalizer/crd_finalizer.go). The real controller deletes them before the definition is removed.
 */
import { informer } from "../../machinery/client/informer-spec.ts";
import { deleteCollectionRequest } from "../../machinery/client/requests.ts";
import { DEFINITIONS } from "../../machinery/resources.ts";
import { isSuccess } from "../../machinery/status.ts";
import { type Controller, DONE, NO_SETTINGS } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";

export const customResourceCleanup: Controller<null, null, typeof NO_SETTINGS> = {
  name: "custom-resource-cleanup",
  isDisabledByDefault: true,
  informers: [informer(DEFINITIONS)],
  workers: 1,
  defaults: NO_SETTINGS,
  initial: null,
  observe(turn, { type, key }) {
    if (type === "deleted") turn.enqueue(key);
  },
  sync(turn, key) {
    // Defined again: these are the objects of the new definition.
    if (turn.view(DEFINITIONS).byKey(key) !== null) return DONE;
    return { kind: "call", request: deleteCollectionRequest(key, ""), task: null };
  },
  answered: (_turn, _key, _task, response) => (isSuccess(response) ? DONE : retry(errorOf(response))),
};
