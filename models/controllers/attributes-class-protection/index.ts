import { informer } from "../../machinery/client/informer-spec.ts";
import { updateRequest } from "../../machinery/client/requests.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { hasFinalizer, isDeleting, withMeta, withoutFinalizer } from "../../machinery/meta.ts";
import { attributesClassesOf } from "../../machinery/quota.ts";
import { isNotFound, isSuccess } from "../../machinery/status.ts";
import { ATTRIBUTES_CLASSES, ATTRIBUTES_PROTECTION_FINALIZER as PROTECTION } from "../../machinery/well-known.ts";
import { type Controller, type ControllerTurn, DONE, NO_SETTINGS } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";

const USERS = ["persistentvolumes", "persistentvolumeclaims"];

/**
 * Blocks the deletion of a VolumeAttributesClass while a volume or a claim refers to it (kubernetes
 * pkg/controller/volume/vacprotection).
 */
export const attributesClassProtection: Controller<null, null, typeof NO_SETTINGS> = {
  name: "volumeattributesclass-protection",
  isDisabledByDefault: true,
  informers: [ATTRIBUTES_CLASSES, ...USERS].map((resource) => informer(resource)),
  workers: 1,
  defaults: NO_SETTINGS,
  initial: null,
  observe(turn) {
    for (const one of turn.view(ATTRIBUTES_CLASSES).list())
      if (isDeleting(one) === hasFinalizer(one, PROTECTION)) turn.enqueue(one.metadata.name);
  },
  sync(turn, name) {
    const found = turn.view(ATTRIBUTES_CLASSES).get("", name);
    const changed = found === null ? null : withDueFinalizers(turn, found);
    return changed === null ? DONE : { kind: "call", request: updateRequest(changed), task: null };
  },
  answered(_turn, _name, _task, response) {
    return isSuccess(response) || isNotFound(response) ? DONE : retry(errorOf(response));
  },
};

/**
 * Returns the VolumeAttributesClass with its protection finalizer added or removed as needed, or null if its finalizers
 * are already correct.
 */
function withDueFinalizers(turn: Pick<ControllerTurn, "view">, found: KubeObject): KubeObject | null {
  const { name, finalizers = [] } = found.metadata;
  if (!hasFinalizer(found, PROTECTION))
    return isDeleting(found) ? null : withMeta(found, { finalizers: [...finalizers, PROTECTION] });
  const namesIt = (user: KubeObject) => attributesClassesOf(user).includes(name);
  const isKept = !isDeleting(found) || USERS.some((resource) => turn.view(resource).list().some(namesIt));
  return isKept ? null : withoutFinalizer(found, PROTECTION);
}
