import { DEFAULT_INGRESS_CLASS_ANNOTATION, INGRESS_CLASS_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import { newestDefaultOf } from "../../cluster/admission.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { checkedBy } from "./writes.ts";

export const ingressesGetTheDefaultClass: ClusterProperty = {
  id: "apiserver/admission/ingresses-get-the-default-class",
  summary: "A new Ingress gets the newest default class, unless it names a class in its spec or in an annotation.",
  source:
    "kubernetes reference, Admission Control: DefaultIngressClass; plugin/pkg/admission/network/defaultingressclass",
  ...checkedBy({
    plugins: ["DefaultIngressClass"],
    resources: ["ingresses.networking.k8s.io"],
    verb: "create",
    differenceOf({ asked, admitted }, known) {
      const isAnnotated = asked.metadata.annotations?.[INGRESS_CLASS_ANNOTATION] !== undefined;
      const classes = isAnnotated ? [] : known.list("ingressclasses.networking.k8s.io");
      const due =
        asked.spec?.ingressClassName ?? newestDefaultOf(classes, DEFAULT_INGRESS_CLASS_ANNOTATION)?.metadata.name;
      const given = admitted.spec?.ingressClassName;
      return given === due ? null : `it gets the wrong ${describeMismatch("ingressClassName", due, given)}`;
    },
  }),
};
