/** Finds the findings whose effect the figures of a limit's subject leave out. */

import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { hasBackends, ROUTE_KINDS } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf } from "../cluster/driver/names.ts";
import { POD_SPEC_PATHS, podSpecOf } from "../cluster/manifests/pod-specs.ts";
import type { Application, Statement } from "./application/index.ts";
import { type Scope, scopeOf } from "./application/scope.ts";
import { claimNamesOf, hasClaims, serviceKey } from "./application/selection.ts";
import { isHarmless } from "./application/statements.ts";
import { includesIncident } from "./expectations.ts";
import { wrongAddressesOf } from "./findings/backends.ts";
import { otherLastingHooks } from "./findings/hooks.ts";
import { policiesBlockingDns } from "./findings/network-policies.ts";
import { probesOfUnknownPorts } from "./findings/ports.ts";
import { referencesIn } from "./references.ts";
import { findingsOf, NOT_SIMULATED } from "./report/findings.ts";
import type { CheckResult, DoubtedService, Finding, IncidentResult } from "./result.ts";
import { OF_UNREACHABLE_PROGRAMS, withEffect } from "./rule-effects.ts";
import { subjectOf, worstFiguresOf } from "./worst.ts";

interface Context {
  readonly objects: readonly KubeObject[];
  readonly application: Application;
  readonly facts: Pick<CheckResult, "loaded" | "findings">;
}

/** The kinds that affect a subject only if it uses them. An object of any other kind may affect its whole namespace. */
const USED_KINDS: readonly string[] = [
  ...Object.keys(POD_SPEC_PATHS),
  ...ROUTE_KINDS,
  "Ingress",
  "Service",
  "ConfigMap",
  "Secret",
  "PersistentVolumeClaim",
  "PriorityClass",
];

/**
 * Returns a function that lists the findings which may make one of the incidents worse for a subject than its figures
 * say. A subject is a Service, an Ingress, a route or a workload.
 */
export function unmeasuredFindings(
  context: Context,
): (subject: KubeObject, incidents: readonly string[]) => readonly Finding[] {
  let leftOut: readonly Finding[] | undefined;
  return (subject, incidents) => {
    leftOut ??= findingsLeftOut(context);
    const concerning = leftOut.filter(
      ({ concerns }) => concerns === undefined || incidents.some((one) => includesIncident(concerns, one)),
    );
    // A dependency that is only possible counts too, because the other reading would not show its failure either.
    return affecting(subject, concerning, scopeOf([subject], context.application, "named"), context.objects);
  };
}

/** Returns the measured services that may be unreachable according to a warning that the user has not called harmless. */
export function doubtedServices(
  { objects, application, facts }: Context,
  incidents: readonly IncidentResult[],
  statements: readonly Statement[],
): readonly DoubtedService[] {
  const warnings = findingsOf(facts).filter(
    (one) =>
      one.severity === "warning" &&
      OF_UNREACHABLE_PROGRAMS.includes(one.id) &&
      !isHarmless(statements, displayName(one), one.id),
  );
  if (warnings.length === 0) return [];
  return worstFiguresOf(incidents, "services").flatMap(({ name }) => {
    const subject = objects.find((one) => displayNameOf(one) === subjectOf(name))!;
    const found = affecting(subject, warnings, scopeOf([subject], application, "measured"), objects);
    return found.length === 0 ? [] : { service: name, rules: [...new Set(found.map(({ id }) => id))] };
  });
}

function findingsLeftOut(context: Context): readonly Finding[] {
  const workloads = [...context.application.programs.values()].map(({ object }) => object);
  const entryPoints = context.objects.filter((one) => one.kind === "Service" || hasBackends(one));
  // Reports leave these warnings out, but they still leave a limit undecided.
  const unreported = [
    ...workloads.flatMap((one) => [
      ...probesOfUnknownPorts(one, context),
      ...wrongAddressesOf(one, context, "implied"),
    ]),
    ...otherLastingHooks([...entryPoints, ...workloads]),
  ];
  return [...findingsOf(context.facts), ...unreported].map(withEffect).filter(({ inFigures }) => inFigures === "no");
}

function affecting(
  subject: KubeObject,
  findings: readonly Finding[],
  scope: Scope,
  objects: readonly KubeObject[],
): readonly Finding[] {
  const services = [...scope.providers].map(({ service }) => service);
  const workloads = [...scope.programs.values()].map(({ object }) => object);
  const used = new Set([...[subject, ...services, ...workloads].map(displayNameOf), ...workloads.flatMap(namesUsedBy)]);
  return findings.filter((finding) => {
    if (finding.kind === "StorageClass") return workloads.some(hasClaims);
    if (finding.id === "egress-without-dns")
      return workloads
        .flatMap((one) => policiesBlockingDns(one, { objects }))
        .some((policy) => displayNameOf(policy) === displayName(finding));
    const isOfUsedKind = finding.id !== NOT_SIMULATED && USED_KINDS.includes(finding.kind);
    return isOfUsedKind ? used.has(displayName(finding)) : isAround(finding, scope);
  });
}

/** Returns the display names of the ConfigMaps, Secrets, claims and PriorityClass that the pods of a workload need. */
function namesUsedBy(workload: KubeObject): readonly string[] {
  const claims = claimNamesOf(workload).map((name) => ({ kind: "PersistentVolumeClaim", name }));
  const { namespace = "" } = workload.metadata;
  const { priorityClassName } = podSpecOf(workload)!;
  return [
    ...[...referencesIn(workload), ...claims].map(({ kind, name }) => displayName({ kind, namespace, name })),
    ...(priorityClassName ? [`PriorityClass ${priorityClassName}`] : []),
  ];
}

/** Whether a finding is about the whole cluster, or about a namespace that has a part of the scope. */
function isAround({ id, key = "", namespace, missingNamespace }: Finding, { providers, programs }: Scope): boolean {
  if (id === "policy-blocks-service")
    return [...providers].some(({ service }) => key.split(" ").includes(serviceKey(service)));
  const namespaces = [...programs.values()].map(({ object }) => object.metadata.namespace);
  return namespace === "" || namespaces.includes(missingNamespace ?? namespace);
}
