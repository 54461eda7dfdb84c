import { CORE } from "./core.ts";
import { CUSTOM_RESOURCES } from "./custom-resources.ts";
import { FLOW_CONTROL_AND_DEVICES } from "./flow-control-and-devices.ts";
import { NETWORK_AND_STORAGE } from "./network-and-storage.ts";
import { POD_CONTAINERS } from "./pod-containers.ts";
import { POD_SPECS } from "./pod-specs.ts";
import { POLICIES } from "./policies.ts";
import { REGISTRATION } from "./registration.ts";
import { SMALL_KINDS } from "./small-kinds.ts";
import { WORKLOADS } from "./workloads.ts";

/** The parts of the table in their order, by the names of their files. */
export const TABLES: Readonly<Record<string, string>> = {
  "pod-containers": POD_CONTAINERS,
  "pod-specs": POD_SPECS,
  workloads: WORKLOADS,
  "network-and-storage": NETWORK_AND_STORAGE,
  policies: POLICIES,
  core: CORE,
  "custom-resources": CUSTOM_RESOURCES,
  "small-kinds": SMALL_KINDS,
  "flow-control-and-devices": FLOW_CONTROL_AND_DEVICES,
  registration: REGISTRATION,
};
