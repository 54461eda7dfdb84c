import type { KubeObject, Pod } from "../../../../models/machinery/kinds/index.ts";
import { badRequest } from "../../../../models/machinery/status.ts";
import type { ResponseFormat } from "./content-types.ts";
import { type HttpResponse, textResponse, toStatusResponse } from "./http.ts";

/**
 * The log of a container. Containers of a simulated cluster print nothing, so it is empty, once they have started
 * (registry/core/pod/strategy.go, LogLocation; kubelet, GetKubeletContainerLogs).
 */
export function podLogResponse(
  object: KubeObject,
  { container }: Extract<ResponseFormat, { readonly kind: "log" }>,
): HttpResponse {
  const { metadata, spec, status } = object as Pod;
  const names = [...(spec.initContainers ?? []), ...spec.containers].map(({ name }) => name);
  const asked = container === "" && spec.containers.length === 1 ? spec.containers[0]!.name : container;
  const refuse = (message: string) => toStatusResponse(badRequest(message));
  if (asked === "")
    return refuse(`a container name must be specified for pod ${metadata.name}, choose one of: [${names.join(" ")}]`);
  if (!names.includes(asked)) return refuse(`container ${asked} is not valid for pod ${metadata.name}`);
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const state = statuses.find(({ name }) => name === asked)?.state;
  if (state?.running !== undefined || state?.terminated !== undefined) return textResponse(200, "");
  const reason = state?.waiting?.reason ?? "ContainerCreating";
  return refuse(`container "${asked}" in pod "${metadata.name}" is waiting to start: ${reason}`);
}
