/**
 * Converts objects between the canonical form, in which the models and properties have them, and the JSON of Go. The
 * controllers compare the data of a ControllerRevision byte by byte, so its template is converted too.
 */
import { canonical, encoded } from "../../../../models/apiserver/kinds/stored/forms.ts";
import { templateOf, templatePatch } from "../../../../models/controllers/shared/history.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { ControllerRevision, KubeObject, PodTemplateSpec } from "../../../../models/machinery/kinds/index.ts";

export function fromGo(object: KubeObject): KubeObject {
  const toCanonical = (one: KubeObject) => canonical(one).object;
  return toCanonical(withTemplate(object, toCanonical));
}

/** Converts only the template of a ControllerRevision, which the HTTP API passes on as it is. */
export function withGoTemplate(object: KubeObject): KubeObject {
  return withTemplate(object, encoded);
}

function withTemplate(object: KubeObject, convert: (object: KubeObject) => KubeObject): KubeObject {
  const { data } = object as ControllerRevision;
  if (object.kind !== "ControllerRevision" || !isObject(data) || !isObject(data["spec"])) return object;
  const template = templateOf(object as ControllerRevision);
  const holder = convert({ apiVersion: "v1", kind: "PodTemplate", metadata: { name: "" }, template } as KubeObject);
  return { ...object, data: templatePatch((holder as { template?: PodTemplateSpec }).template!) } as KubeObject;
}
