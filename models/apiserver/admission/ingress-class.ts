import type { KubeObject } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { DEFAULT_INGRESS_CLASS_ANNOTATION, INGRESS_CLASS_ANNOTATION } from "../../machinery/well-known.ts";
import type { AdmissionPlugin } from "../strategy.ts";
import { isCreateOf } from "./creates.ts";
import { newestDefault } from "./storage.ts";

interface Ingress extends KubeObject {
  readonly spec?: { readonly ingressClassName?: string };
}

/** An Ingress without a class gets the default one (kubernetes plugin/pkg/admission/network/defaultingressclass). */
export const defaultIngressClass: AdmissionPlugin = {
  name: "DefaultIngressClass",
  admit(context, request, object) {
    if (!isCreateOf("ingresses.networking.k8s.io", request)) return object;
    const ingress = object as Ingress;
    if (ingress.spec?.ingressClassName !== undefined || annotationOf(ingress, INGRESS_CLASS_ANNOTATION) !== null)
      return object;
    const classes = context.list("ingressclasses.networking.k8s.io", "");
    const chosen = newestDefault(classes, DEFAULT_INGRESS_CLASS_ANNOTATION);
    return chosen === null ? object : { ...ingress, spec: { ...ingress.spec, ingressClassName: chosen.metadata.name } };
  },
};
