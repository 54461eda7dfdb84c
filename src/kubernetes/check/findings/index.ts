import type { EndpointSlice, PodDisruptionBudget, Service } from "../../../../models/machinery/kinds/index.ts";
import { displayName, displayNameOf } from "../../cluster/driver/names.ts";
import { Reachability, slicesOf } from "../../cluster/driver/reachability.ts";
import { servicesWithPods } from "../../cluster/driver/workloads.ts";
import type { Finding } from "../result.ts";
import { isAnswering } from "../service-ports.ts";
import type { Trial } from "../trial.ts";
import { autoscalers } from "./autoscalers.ts";
import {
  addresses,
  backends,
  boundAccounts,
  calledServices,
  misnamedReferences,
  renamedHosts,
  serviceAccounts,
} from "./backends.ts";
import { blockingBudget, budgets } from "./budgets.ts";
import { type Context, markingConsequences, type Rule } from "./context.ts";
import { dataOnNodes, sharedDisks } from "./disks.ts";
import { earlyHooks, lastingHooks } from "./hooks.ts";
import { frequentJobs, gracePeriods, memoryLimits } from "./limits.ts";
import { livenessProbes } from "./liveness.ts";
import { blockedCalls, egressWithoutDns } from "./network-policies.ts";
import { loneDatabases } from "./operators.ts";
import { agentPriorities, hostResolvers, podSecurity, surges } from "./pods.ts";
import { livenessPorts, probesOfLoopback, probesOfServicePorts, servicePorts, strayPods } from "./ports.ts";
import { coldStarts } from "./probes.ts";
import { silentService, versionedSelectors } from "./services.ts";

/** The rules that need only the manifests. To add a rule, add an entry here and its id to the rules in docs/reference/check-input.md. */
export const RULES: readonly Rule[] = [
  servicePorts,
  livenessPorts,
  backends,
  calledServices,
  serviceAccounts,
  budgets,
  autoscalers,
  loneDatabases,
  memoryLimits,
  gracePeriods,
  frequentJobs,
  egressWithoutDns,
  earlyHooks,
  strayPods,
  probesOfServicePorts,
  versionedSelectors,
  addresses,
  renamedHosts,
  misnamedReferences,
  boundAccounts,
  blockedCalls,
  podSecurity,
  agentPriorities,
  hostResolvers,
  coldStarts,
  livenessProbes,
  probesOfLoopback,
  lastingHooks,
  surges,
  sharedDisks,
  dataOnNodes,
];

/** Returns the findings about the manifests that show without injecting any fault. */
export function findingsIn(context: Context, steady: Trial): readonly Finding[] {
  const found = RULES.flatMap((rule) => markingConsequences(rule, context));
  const reach = new Reachability(steady);
  // A Service whose ports are wrong is not reported twice.
  const failed = new Set(found.filter(({ severity }) => severity === "failure").map(displayName));
  const slices = steady.objects<EndpointSlice>("endpointslices");
  const hasEndpoints = (service: Service) =>
    slicesOf(service, slices).some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false));
  const silent = servicesWithPods(steady)
    .filter((service) => !isAnswering(service, reach))
    .filter((service) => !failed.has(displayNameOf(service)))
    .map((service) => silentService(service, hasEndpoints(service), context));
  return [...silent, ...steady.objects<PodDisruptionBudget>("poddisruptionbudgets").flatMap(blockingBudget), ...found];
}
