import { mapEach } from "../../../models/kernel/index.ts";
import type { EndpointSlice, Service } from "../../../models/machinery/kinds/index.ts";
import type { ProxyState } from "../../../models/proxy/types.ts";
import { serviceOfSlice } from "../../cluster/address-rows.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import type { Components } from "../../cluster/components.ts";
import type { Change } from "../../cluster/ledger.ts";
import { type Situation, sometimes } from "../../cluster/situation.ts";
import { sliceLedgerOf } from "../slices.ts";
import { isReadyEndpoint, serviceOfPlan } from "../targets.ts";

/**
 * Defines a coverage goal (a situation) that is reached when a process emits the note with the given name. A note is a
 * marker by which a model reports that it has applied a rule.
 */
const noted = (id: string, components: Components, note: string, source: string): Situation => ({
  id: `network/sometimes/${id}`,
  components,
  source,
  watch: (reach) => ({
    concerns: { changes: [], messages: [], notes: [note] },
    onNote(_process, name) {
      if (name === note) reach();
    },
  }),
});

const SITUATIONS: readonly Situation[] = [
  noted(
    "flow-to-a-removed-endpoint-cleared",
    ["proxy"],
    "proxy/conntrack/flow-to-a-removed-endpoint-cleared",
    "kubernetes pkg/proxy/conntrack/cleanup.go",
  ),
  noted(
    "flow-without-a-target-cleared",
    ["proxy"],
    "proxy/conntrack/flow-without-a-target-cleared",
    "kubernetes#105657",
  ),
  noted(
    "rejected-without-endpoints",
    ["proxy"],
    "proxy/packet/rejected-no-endpoints",
    "kubernetes pkg/proxy/iptables/proxier.go",
  ),
  noted("flow-followed", ["proxy"], "proxy/packet/follows-its-flow", "Linux conntrack"),
  noted("chosen-by-affinity", ["proxy"], "proxy/packet/endpoint-by-affinity", "sessionAffinity ClientIP"),
  noted(
    "dropped-without-a-local-endpoint",
    ["proxy"],
    "proxy/packet/dropped-no-local-endpoints",
    "externalTrafficPolicy Local",
  ),
  noted(
    "flow-of-a-removed-service-cleared",
    ["proxy"],
    "proxy/conntrack/flow-of-a-removed-service-cleared",
    "deleted services",
  ),
  noted("proxy-started-on-its-rules", "cluster", "proxy/boot/rules-and-flows-are-there", "rules outlive kube-proxy"),
  noted("sync-put-off", ["proxy"], "proxy/sync/waits-for-the-least-interval", "kube-proxy minSyncPeriod"),
  noted(
    "address-of-nobody-asked",
    "cluster",
    "runtime/packet/no-such-address",
    "a dead endpoint is still in the rules",
  ),
  noted("refused", ["proxy"], "traffic/refused", "a service without endpoints, or a pod that does not listen"),
  noted("timed-out", ["proxy"], "traffic/timed-out", "what is lost has no answer"),
  noted("no-such-name", "cluster", "traffic/no-such-name", "a headless service without ready endpoints has no address"),
  noted("source-not-allowed", ["proxy"], "proxy/packet/dropped-source-not-allowed", "loadBalancerSourceRanges"),
  noted("load-balancer-told", "cluster", "controllers/service-lb/address-told", "cloud-provider controllers/service"),
  noted("connection-reset", "cluster", "traffic/reset", "a pod's successor has its address"),
  noted(
    "host-restarted-with-rules",
    "cluster",
    "proxy/boot/the-host-was-restarted",
    "a kernel that starts has no rules",
  ),
  noted("range-changed-in-between", "cluster", "apiserver/allocation/range-changed-in-between", "kubernetes#43233"),
  noted(
    "allocation-refused",
    "cluster",
    "apiserver/allocation/refused",
    "kubernetes pkg/registry/core/service/storage/alloc.go",
  ),
  noted("allocation-given-back", "cluster", "apiserver/allocation/given-back-unused", "transaction.go, Revert"),
  noted("allocated-for-a-service-under-way", "cluster", "apiserver/allocation/may-have-leaked", "kubernetes#37488"),
  noted("leak-freed", "cluster", "apiserver/allocation/leak-freed", "repair.go, numRepairsBeforeLeakCleanup"),
  noted("block-of-a-node-given-back", "cluster", "controllers/node-ipam/released-with-its-node", "kubernetes#21458"),
  noted("node-with-another-block", "cluster", "runtime/network/other-block", "kindnet: a node that was made anew"),
  {
    id: "network/sometimes/block-chosen-by-a-later-leader",
    components: "cluster",
    source: "kubernetes pkg/controller/nodeipam/ipam/range_allocator.go: a new leader knows only the stored blocks",
    watch(reach) {
      const note = "controllers/node-ipam/block-allocated";
      let firstLeader: string | undefined;
      return {
        concerns: { changes: [], messages: [], notes: [note] },
        onNote({ state }, name) {
          if (name !== note || state.kind !== "controllerManager") return;
          firstLeader ??= state.election.identity;
          if (state.election.identity !== firstLeader) reach();
        },
      };
    },
  },
  {
    id: "network/sometimes/answered-by-no-endpoint",
    components: "cluster",
    source: "a request that goes to a wrong endpoint is an observation",
    watch(reach, context) {
      const slices = sliceLedgerOf(context);
      return {
        concerns: { changes: ["results"], messages: [], notes: [] },
        onStep(_process, _before, after) {
          const last = after.kind === "trafficClient" ? after.results.at(-1) : undefined;
          if (after.kind !== "trafficClient" || last?.outcome !== "answered") return;
          const plan = after.config.plans.find(({ name }) => name === last.plan);
          const service = plan === undefined ? null : serviceOfPlan(slices.ledger, plan);
          if (service === null) return;
          if (slices.endpointsOf(service).every(({ targetRef }) => targetRef?.uid !== last.pod)) reach();
        },
      };
    },
  },
  {
    id: "network/sometimes/address-in-two-slices",
    components: "cluster",
    source: "kubernetes#135593",
    watch(reach, context) {
      const slices = sliceLedgerOf(context);
      slices.ledger.on<EndpointSlice>("endpointslices", ({ before, after }) => {
        const all = slices.endpointsOf(serviceOfSlice(after ?? before)).map(({ addresses }) => addresses[0]);
        if (new Set(all).size < all.length) reach();
      });
      return {};
    },
  },
  {
    id: "network/sometimes/only-near-endpoints-used",
    components: ["proxy"],
    source: "kubernetes pkg/proxy/topology.go, topologyModeFromHints",
    watch(reach, context) {
      const slices = sliceLedgerOf(context);
      return {
        concerns: { changes: ["kernel"], messages: [], notes: [] },
        onStep(_process, before, after) {
          if (after.kind !== "proxy" || (before as ProxyState).kernel.rules === after.kernel.rules) return;
          mapEach(after.kernel.rules, "", null, (rules, service) => {
            const endpoints = slices.endpointsOf(service);
            if (endpoints.every(({ hints }) => hints === undefined)) return;
            const ready = endpoints.filter(isReadyEndpoint);
            if (rules.some(({ cluster }) => cluster.length > 0 && cluster.length < ready.length)) reach();
          });
        },
      };
    },
  },
  {
    id: "network/sometimes/service-made-again",
    components: ["endpointslice", "endpointslice-mirroring"],
    source: "kubernetes#47711",
    changes: [
      "services",
      ({ before, after, previousRevision }: Change<Service>) =>
        before === null && after !== null && previousRevision > 0,
    ],
  },
  {
    id: "network/sometimes/endpoints-come-and-go",
    components: ["endpointslice", "endpointslice-mirroring"],
    source: "kubernetes#110301: the last endpoint's removal",
    watch(reach, context) {
      const slices = sliceLedgerOf(context);
      const had = new Set<string>();
      const gone = new Set<string>();
      slices.ledger.on<EndpointSlice>("endpointslices", ({ before, after }) => {
        const service = serviceOfSlice(after ?? before);
        const isReady = slices.endpointsOf(service).some(isReadyEndpoint);
        if (isReady && gone.has(service)) reach();
        if (isReady) had.add(service);
        else if (had.has(service)) gone.add(service);
      });
      return {};
    },
  },
  {
    id: "network/sometimes/type-of-a-service-changed",
    components: "cluster",
    source: "kubernetes pkg/registry/core/service/strategy.go, dropTypeDependentFields",
    changes: [
      "services",
      ({ before, after }: Change<Service>) => before !== null && after !== null && before.spec.type !== after.spec.type,
    ],
  },
];

/**
 * The coverage goals for the network, as `sometimes` properties. At least one run of a test campaign must reach each of
 * them.
 */
export const networkSituations: readonly ClusterProperty[] = SITUATIONS.map(sometimes);
