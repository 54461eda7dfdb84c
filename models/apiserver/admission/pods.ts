/** Admission plugins that add default tolerations and a service account to pods. */
import { copyWith } from "../../kernel/index.ts";
import type { Pod, Toleration } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import {
  MIRROR_POD_ANNOTATION,
  NOT_READY_TAINT as NOT_READY,
  UNREACHABLE_TAINT as UNREACHABLE,
} from "../../machinery/well-known.ts";
import type { AdmissionPlugin } from "../strategy.ts";
import { isCreateOf } from "./creates.ts";

const TOLERATION_SECONDS = 300;

/**
 * A pod tolerates a node that is not ready or not reachable for five minutes, unless it says otherwise (kubernetes
 * plugin/pkg/admission/defaulttolerationseconds/admission.go).
 */
export const defaultTolerationSeconds: AdmissionPlugin = {
  name: "DefaultTolerationSeconds",
  admit(_context, request, object) {
    const writes = request.verb === "create" || request.verb === "update" || request.verb === "patch";
    if (!writes || request.resource !== "pods" || request.subresource !== "" || object === null) return object;
    const pod = object as Pod;
    const tolerations = pod.spec?.tolerations ?? [];
    const missing = [NOT_READY, UNREACHABLE].filter((key) => !tolerations.some((one) => toleratesNoExecute(one, key)));
    if (missing.length === 0) return object;
    const added = missing.map((key) => tolerationOf(key));
    return { ...pod, spec: copyWith(pod.spec, { tolerations: [...tolerations, ...added] }) } as Pod;
  },
};

function toleratesNoExecute({ key, effect }: Toleration, wanted: string): boolean {
  return (key === wanted || !key) && (effect === "NoExecute" || !effect);
}

function tolerationOf(key: string): Toleration {
  return { key, operator: "Exists", effect: "NoExecute", tolerationSeconds: TOLERATION_SECONDS };
}

/**
 * A pod without a service account gets the default one (kubernetes plugin/pkg/admission/serviceaccount/admission.go).
 * A mirror pod has none. The rest of that plugin is in `service-accounts.ts`.
 */
export const serviceAccount: AdmissionPlugin = {
  name: "ServiceAccount",
  admit(_context, request, object) {
    if (!isCreateOf("pods", request) || object === null) return object;
    const pod = object as Pod;
    if (pod.spec?.serviceAccountName || annotationOf(pod, MIRROR_POD_ANNOTATION) !== null) return object;
    return { ...pod, spec: copyWith(pod.spec, { serviceAccountName: "default" }) } as Pod;
  },
};
