import * as Schema from "effect/Schema";
import { API_SERVER_NOTES } from "../../../../models/apiserver/index.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { ENDPOINT_SLICE_NOTES } from "../../../../models/controllers/endpointslice/index.ts";
import { NODE_IPAM_NOTES } from "../../../../models/controllers/node-ipam/index.ts";
import { SERVICE_LB_NOTES } from "../../../../models/controllers/service-lb/index.ts";
import { DNS_NOTES, TRAFFIC_CLIENT_NOTES } from "../../../../models/network/index.ts";
import { PROXY_NOTES } from "../../../../models/proxy/index.ts";
import { storeInvariants } from "../../../../properties/apiserver/store-invariants.ts";
import { networkProperties } from "../../../../properties/network/index.ts";
import { standardProfiles } from "../../../engine/generators/profiles.ts";
import type { ShrinkHints } from "../../../engine/harness/suite/shrink-hooks.ts";
import type { SuiteOf } from "../../../engine/harness/suite/suite.ts";
import { type NetworkScenario, NetworkScenarioSchema, withoutNodeNetwork } from "../../cluster/scenario/network.ts";
import { networkSystem } from "../../cluster/system/network.ts";
import { findScenarioError } from "../../cluster/system/validation.ts";
import { ENDPOINT_SLICE, ENDPOINTS_CONTROLLER, MIRRORING } from "../components/endpoints.ts";
import { componentField, withComponentRuns } from "../components/index.ts";
import { codeOfModels } from "../components/subjects.ts";
import { CLUSTER_NOTES, CLUSTER_SUITE_BASE, type ClusterSuite } from "../shared/suite-base.ts";
import { networkScenario, networkScenarioWith } from "./arbitrary.ts";
import { KUBE_PROXY } from "./proxy-component.ts";
import { simplerNetworks } from "./simplify.ts";

const COMPONENTS = {
  endpointslice: ENDPOINT_SLICE,
  endpoints: ENDPOINTS_CONTROLLER,
  "endpointslice-mirroring": MIRRORING,
  proxy: KUBE_PROXY,
};

/** The number of component runs after each run of a whole cluster. Together they take an eighth as long as it does. */
const COMPONENT_RUNS = 50;

const SERVICE_CODE = codeOfModels(
  "proxy",
  ...["endpointslice", "endpoints", "node-ipam", "service-lb"].map((folder) => `controllers/${folder}`),
);

const wholeClusters: SuiteOf<ClusterTypes, NetworkScenario> = {
  name: "network",
  basedOn: "network",
  summary: "Services, proxies, names and addresses of a Kubernetes cluster, under traffic from inside and outside",
  schema: Schema.Struct({ ...NetworkScenarioSchema.fields, ...componentField(COMPONENTS) }),
  profiles: standardProfiles(
    { start: 2, smoke: 10, quick: 100, ci: 300, long: 5000 },
    {
      small: { chaosMsMax: 40_000, operationsMax: 12, faultsMax: 3, episodesMax: 4 },
      ci: { chaosMsMax: 60_000, operationsMax: 16, faultsMax: 6, episodesMax: 5 },
      long: { chaosMsMax: 180_000, operationsMax: 40, faultsMax: 20, episodesMax: 12 },
    },
  ),
  properties: [...storeInvariants, ...networkProperties],
  ...CLUSTER_SUITE_BASE,
  rules: [
    ...PROXY_NOTES,
    ...DNS_NOTES,
    ...TRAFFIC_CLIENT_NOTES,
    ...ENDPOINT_SLICE_NOTES,
    ...NODE_IPAM_NOTES,
    ...SERVICE_LB_NOTES,
    ...API_SERVER_NOTES.filter((name) => name.startsWith("apiserver/allocation/")),
  ],
  subject: {
    name: "network",
    paths: [...SERVICE_CODE.paths, "models/network/dns.ts", "models/network/dns-server.ts"],
    rules: [...SERVICE_CODE.rules, "dns/"],
  },
  notes: { system: networkSystem, names: [...CLUSTER_NOTES, ...PROXY_NOTES, ...DNS_NOTES, ...TRAFFIC_CLIENT_NOTES] },
  arbitrary: networkScenario,
  contradiction: (scenario) => findScenarioError(withoutNodeNetwork(scenario)),
  system: networkSystem,
  simplify: simplerNetworks,
  // The hints keep the fields that only a network has.
  shrinkHints: CLUSTER_SUITE_BASE.shrinkHints as unknown as ShrinkHints<NetworkScenario>,
};

/**
 * The suite that tests Services, with their proxies, DNS names and addresses, under client traffic while faults are
 * injected into the cluster.
 */
export const networkSuite: SuiteOf<ClusterTypes, NetworkScenario> = withComponentRuns(
  // The casts are safe: a network's scenario only has more fields than a cluster's, and component runs keep them.
  wholeClusters as unknown as ClusterSuite,
  COMPONENTS,
  COMPONENT_RUNS,
  networkScenarioWith,
) as unknown as typeof wholeClusters;
