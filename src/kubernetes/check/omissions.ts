/** Finds the statements and limits that the figures do not cover, and that therefore leave the verdict undecided. */

import type { KubeObject, Service } from "../../../models/machinery/kinds/index.ts";
import { hasBackends } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf } from "../cluster/driver/names.ts";
import { clientPortsOf } from "./application/guesses/service-roles.ts";
import { serviceKey } from "./application/selection.ts";
import { type ModelledState, subjectsToMeasure } from "./experiment.ts";
import { declaredPortsOf } from "./findings/ports.ts";
import type { MeasuredSubjects } from "./meter.ts";
import { portsWithPods } from "./service-ports.ts";
import type { Trial } from "./trial.ts";

/**
 * Returns an explanation of each omission.
 *
 * @param limited the names of the services that have a limit
 */
export function omissionsIn(
  steady: ModelledState,
  objects: readonly KubeObject[],
  limited: readonly string[],
): readonly string[] {
  const watched = subjectsToMeasure(steady, objects);
  return [...unmeasuredNeeds(watched, steady.trial), ...idlePorts(watched, steady.trial, limited)];
}

function unmeasuredNeeds({ services, workloads, application }: MeasuredSubjects, steady: Trial): readonly string[] {
  const external = steady.objects<Service>("services").filter(isExternal);
  const covered = new Set([...services.filter((one) => !hasBackends(one)), ...external].map(serviceKey));
  return workloads.flatMap(({ name }) =>
    (application?.programs.get(displayName(name))?.needs ?? [])
      .filter(({ isStated, value }) => isStated && !value.some((key) => covered.has(key)))
      .map(
        ({ value, evidence }) =>
          `${displayName(name)} needs Service ${value[0]} (${evidence}), which no simulated pod answers even without a fault, so the figures leave it out. Give that Service a pod, or remove it from needs.`,
      ),
  );
}

/** Whether a Service points outside the cluster, where no incident has an effect. */
function isExternal({ spec: { type, externalName = "", selector = {} } }: Service): boolean {
  return type === "ExternalName" ? !/\.svc(\.|$)/.test(externalName) : Object.keys(selector).length === 0;
}

/** Explains the ports whose workload has no pods. The rule `unknown-port` reports those that no workload declares. */
function idlePorts({ application }: MeasuredSubjects, steady: Trial, limited: readonly string[]): readonly string[] {
  return limited
    .flatMap((key) => application?.providers.get(key) ?? [])
    .flatMap(({ service, workloads }) =>
      clientPortsOf(service).flatMap(({ name = "", port, targetPort = port }) => {
        const owner = workloads.find((one) => declaredPortsOf(one).some((declared) => declared.name === targetPort));
        if (owner === undefined || portsWithPods(service, steady).includes(name)) return [];
        return `${displayNameOf(service)} has a limit, but its port ${port} was not measured, because ${displayNameOf(owner)} has no pod. Give it a pod, or remove the port.`;
      }),
    );
}
