import { reading } from "../../src/engine/checkers/state-format.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { CLUSTER_STATE } from "../cluster/state-format.ts";
import { podAddressesAreUnique } from "../node/pod-addresses-are-unique.ts";
import { endpointsAreMirrored } from "../workloads/endpoints-are-mirrored.ts";
import { commandsTakeEffect } from "../workloads/kubectl/commands-take-effect.ts";
import { noLostWakeUps } from "../workloads/no-lost-wake-ups.ts";
import { slicesAreMadeOnce } from "../workloads/slices-are-made-once.ts";
import { clientsStayWithTheirEndpoint } from "./clients-stay-with-their-endpoint.ts";
import { endpointsMatchTheView } from "./endpoints-match-the-view.ts";
import { flowsLastWhileTheyServe } from "./flows-last-while-they-serve.ts";
import { givenBlocksStayTaken } from "./given-blocks-stay-taken.ts";
import { heldIsTaken } from "./held-is-taken.ts";
import { idleAllocatorsAreDone } from "./idle-allocators-are-done.ts";
import { idleSlicesAreDone } from "./idle-slices-are-done.ts";
import { loadBalancersFollowServices } from "./load-balancers-follow-services.ts";
import { loadIsSpread } from "./load-is-spread.ts";
import { localTrafficStays } from "./local-traffic-stays.ts";
import { mirroredSlicesMatchTheView } from "./mirrored-slices-match-the-view.ts";
import { namesMatchTheView } from "./names-match-the-view.ts";
import { nodeBlocksAreDisjoint } from "./node-blocks-are-disjoint.ts";
import { nothingIsLeaked } from "./nothing-is-leaked.ts";
import { packetsFollowTheRules } from "./packets-follow-the-rules.ts";
import { proxiesSyncInTime } from "./proxies-sync-in-time.ts";
import { readyEndpointsAreReadyPods } from "./ready-endpoints-are-ready-pods.ts";
import { repairsWaitForServices } from "./repairs-wait-for-services.ts";
import { requestsFailForAReason } from "./requests-fail-for-a-reason.ts";
import { rulesFollowSlices } from "./rules-follow-slices.ts";
import { rulesHaveRealEndpoints } from "./rules-have-real-endpoints.ts";
import { rulesMatchTheView } from "./rules-match-the-view.ts";
import { serviceAddressesAreUnique } from "./service-addresses-are-unique.ts";
import { servicesAnswer } from "./services-answer.ts";
import { servicesGetWhatTheyNeed } from "./services-get-what-they-need.ts";
import { sliceWritesMatchTheView } from "./slice-writes-match-the-view.ts";
import { networkSituations } from "./sometimes/index.ts";

/** Properties of the controllers of EndpointSlices and Endpoints, which also run in a cluster without proxies. */
export const sliceProperties: readonly ClusterProperty[] = [
  sliceWritesMatchTheView,
  idleSlicesAreDone,
  endpointsMatchTheView,
  mirroredSlicesMatchTheView,
];

/** Properties of addresses and ports, of the proxies' rules and flows, and of the clients of services. */
export const networkProperties: readonly ClusterProperty[] = reading(CLUSTER_STATE, [
  nodeBlocksAreDisjoint,
  podAddressesAreUnique,
  serviceAddressesAreUnique,
  heldIsTaken,
  readyEndpointsAreReadyPods,
  rulesHaveRealEndpoints,
  localTrafficStays,
  clientsStayWithTheirEndpoint,
  proxiesSyncInTime,
  requestsFailForAReason,
  givenBlocksStayTaken,
  servicesGetWhatTheyNeed,
  repairsWaitForServices,
  slicesAreMadeOnce,
  commandsTakeEffect,
  ...sliceProperties,
  rulesMatchTheView,
  flowsLastWhileTheyServe,
  packetsFollowTheRules,
  loadIsSpread,
  namesMatchTheView,
  idleAllocatorsAreDone,
  noLostWakeUps,
  rulesFollowSlices,
  servicesAnswer,
  endpointsAreMirrored,
  nothingIsLeaked,
  loadBalancersFollowServices,
  ...networkSituations,
]);
