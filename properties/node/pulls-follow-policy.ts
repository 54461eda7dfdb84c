import type { Micros } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containerNamed, containersOf } from "../cluster/containers.ts";
import { backoffUs, containerText, podText, secondsText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

export const pullsFollowPolicy: ClusterProperty = {
  id: "node/pulls-follow-policy",
  kind: "always",
  components: ["kubelet"],
  summary: "An image is pulled exactly when its pull policy says so, and after a failure only after a doubling wait.",
  source: "kubernetes concepts, Images: imagePullPolicy, ImagePullBackOff; pkg/kubelet/images/image_manager.go",
  monitor: (context) => watchKubelets(context, listen),
};

function listen(kubelet: KubeletView): KubeletListener {
  const { imageBackoffUs, imageBackoffMaxUs } = kubelet.config;
  /** For each pod and image, the number of consecutive failed pulls and the time of the last one. */
  const failed = new Map<string, { readonly times: number; readonly lastNow: Micros }>();
  /** When each image was pulled. A runtime that restarts may have lost it. */
  const pulled = new Map<string, Micros>();
  /**
   * The pod UID and image of the pull that has just succeeded. That pod may now create a container from the image
   * without another pull, even under the policy `Always`.
   */
  let fresh = "";
  const needsPull = ({ image = "", imagePullPolicy }: Container) =>
    imagePullPolicy === "Always" ||
    !((pulled.get(image) ?? -1) >= kubelet.syncedNow || kubelet.state.runtime.images.includes(image));
  const checkPull = (worker: PodWorker, image: string) => {
    const pulls = `pulls image ${image} for ${podText(worker)}`;
    const users = containersOf(worker.pod.spec).filter((one) => one.image === image);
    if (!users.some((one) => one.imagePullPolicy !== "Never" && needsPull(one)))
      kubelet.violate(`${pulls} against the pull policy`, worker);
    const { times = 0, lastNow = 0 } = failed.get(`${worker.uid} ${image}`) ?? {};
    const waitedUs = kubelet.now - lastNow;
    if (!kubelet.hasJumped && waitedUs < backoffUs(times, imageBackoffUs, imageBackoffMaxUs))
      kubelet.violate(`${pulls} only ${secondsText(waitedUs)} after failure ${times}`, worker);
  };
  return {
    ended(request, outcome) {
      if (request.kind !== "pullImage") return;
      const key = `${request.podUid} ${request.image}`;
      const { times = 0, lastNow = kubelet.now } = failed.get(key) ?? {};
      const isForgotten = kubelet.now - lastNow > 2 * imageBackoffMaxUs;
      if (outcome.kind !== "done") failed.set(key, { times: isForgotten ? 1 : times + 1, lastNow: kubelet.now });
      else {
        failed.delete(key);
        pulled.set(request.image, kubelet.now);
        fresh = key;
      }
    },
    asks(worker, request) {
      if (request.kind === "pullImage") checkPull(worker, request.image);
      if (request.kind !== "createContainer") return;
      const creates = `creates ${containerText(worker, request.container)}`;
      const spec = containerNamed(worker.pod.spec, request.container);
      if (request.image !== spec?.image) kubelet.violate(`${creates} with another image than its spec names`, worker);
      else if (fresh !== `${worker.uid} ${request.image}` && needsPull(spec))
        kubelet.violate(`${creates} without pulling its image`, worker);
      fresh = "";
    },
  };
}
