/** Lists what must have been measured for a check to pass. */

import type { KubeObject, Service } from "../../../models/machinery/kinds/index.ts";
import { ACTION_PORT, backendKey, backendsOf, hasBackends, isExternal } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf } from "../cluster/driver/names.ts";
import { backendName } from "../cluster/driver/reachability.ts";
import { podSpecOf } from "../cluster/manifests/pod-specs.ts";
import { declaringContainerOf } from "./application/guesses/containers.ts";
import type { Application } from "./application/index.ts";
import { type Scope, scopeOf } from "./application/scope.ts";
import { serviceKey } from "./application/selection.ts";
import { isHarmless } from "./application/statements.ts";
import { dismissing, stating } from "./claims.ts";
import { blockedIn, type Expectation, includesTarget, isDrain, isOfNodes, keyOfFigure } from "./expectations.ts";
import { subjectsToMeasure } from "./experiment.ts";
import type { AssessedCheck } from "./index.ts";
import { objectsIn } from "./input/types.ts";
import type { MeasuredSubjects } from "./meter.ts";
import { limitsFor } from "./problems.ts";
import { hasGap, isKnownTo } from "./report/findings.ts";
import type { Condition } from "./report/gate.ts";
import type { IncidentResult } from "./result.ts";
import { portsWithPods } from "./service-ports.ts";
import { runningIn } from "./steady-state.ts";
import { unmeasuredFindings } from "./unmeasured-findings.ts";
import { peaksOf } from "./worst.ts";

interface Context extends AssessedCheck {
  readonly application: Application;
  /** The application without the possible dependencies that the report asks the user to rule out. */
  readonly confirmed: Application;
  readonly objects: readonly KubeObject[];
  readonly watched: MeasuredSubjects;
  readonly unmeasured: ReturnType<typeof unmeasuredFindings>;
}

/** A Service, an Ingress, a route or a workload that has a limit in some incident that was run. */
interface Subject {
  readonly object: KubeObject;
  /** The display name. */
  readonly name: string;
  /** The runs in which it has a limit. */
  readonly runs: readonly IncidentResult[];
  readonly limits: readonly Expectation[];
  readonly scope: Scope;
}

export function measurementConditions(check: AssessedCheck, confirmed: Application): readonly Condition[] {
  const { calm, manifests } = check;
  const objects = objectsIn(manifests);
  const watched = subjectsToMeasure(calm, manifests);
  const unmeasured = unmeasuredFindings({
    objects,
    facts: { ...calm, findings: check.findings },
    application: confirmed,
  });
  const context = { ...check, application: calm.application, confirmed, objects, watched, unmeasured };
  const running = runningIn(calm.loaded);
  const subjects = objects.flatMap((object) => subjectFor(object, context));
  return [
    {
      id: "workload/running",
      isMet: objects.some((object) => podSpecOf(object) !== null && running.has(displayNameOf(object))),
      reason: "Nothing that could be simulated has pods, so there is no verdict.",
    },
    ...generalLimits(context),
    ...needs(subjects, context),
    ...subjects.flatMap((subject) => [
      ...incidents(subject, context),
      ...(hasBackends(subject.object) ? backends(subject, context) : figures(subject, context)),
      ...ports(subject, context),
      ...findings(subject, context),
    ]),
  ];
}

function subjectFor(object: KubeObject, { application, expectations, results }: Context): readonly Subject[] {
  const name = displayNameOf(object);
  const isService = object.kind === "Service" && !isExternal(object as Service);
  if (!isService && !hasBackends(object) && !application.programs.has(name)) return [];
  const limitsIn = ({ incident }: IncidentResult) =>
    limitsFor(expectations, isService ? serviceKey(object) : name, incident);
  const runs = results.filter((run) => limitsIn(run).length > 0);
  if (runs.length === 0) return [];
  return [{ object, name, runs, limits: runs.flatMap(limitsIn), scope: scopeOf([object], application, "measured") }];
}

/** A limit for all Services needs a subject. */
function generalLimits({ expectations, results: incidents, limited, baseline }: Context): readonly Condition[] {
  const hasSubject =
    incidents.length === 0 || limited.length > 0 || incidents.some(({ services }) => services.length > 0);
  // In a comparison with a baseline that has measured the workers, a limit for outages is the downtime that they may reach.
  const areCompared =
    baseline !== null &&
    !hasGap(baseline, "workers") &&
    incidents.some(({ workloads }) => workloads.some((one) => one.hasNoService));
  return expectations
    .filter(({ service, most }) => service === "*" && Number.isFinite(most))
    .map(({ figure, from }) => ({
      id: "limit/measured",
      isMet: hasSubject || (areCompared && figure === "outageSeconds"),
      reason: `The limit for all Services (${from}) applies to nothing, because no Service was measured. Remove it, or give a workload resource its own limit in seatrial.expect.`,
    }));
}

/** The incidents with a limit must have hit the pods behind the subject, and must have finished with them. */
function incidents({ name, runs, limits, scope }: Subject, { baseline, watched }: Context): readonly Condition[] {
  const workloads = [...scope.programs.keys()];
  const isTarget = ({ target }: IncidentResult) => workloads.some((one) => includesTarget(target, one));
  const hits = runs.filter((run) => isOfNodes(run.incident) || isTarget(run));
  const finished = hits.map((run): Condition => {
    const [stuck] = blockedIn(run).filter((one) =>
      (isDrain(one) ? (one.unmoved ?? workloads) : [one.by]).some((workload) => workloads.includes(workload)),
    );
    const why =
      stuck === undefined ? `no pod of ${run.target} was replaced` : `the ${stuck.what} is blocked: ${stuck.reason}`;
    return {
      id: "incident/finished",
      // With a baseline, an operation that is newly blocked is a failure, and any other one has been accepted.
      isMet: stuck === undefined ? !(run.hasMissed && isTarget(run)) : baseline !== null,
      reason: `${name} has a limit in ${run.incident}, but ${why}.`,
    };
  });
  const isNamed = limits.some(({ service }) => service !== "*");
  // A limit for all Services says nothing about an Ingress that only redirects.
  const hasPods = watched.workloads.some(({ object }) => workloads.includes(displayNameOf(object)));
  const exemptions = new Set(limits.map(({ figure }) => `${keyOfFigure(figure)}: any`));
  const hit: Condition = {
    id: "incident/finished",
    isMet: hits.length > 0 || !(isNamed || hasPods),
    reason: `${name} has a limit, but no incident with that limit affects its pods. Run other incidents, or remove the limit.`,
    ...(!isNamed && {
      statement: `${name.replace(/^Service /, "")}: { ${[...exemptions].join(", ")} }`,
      claim: `${name} needs no limit.`,
    }),
  };
  return [...finished, hit];
}

/** Returns the condition that a Service answers without any fault, so that the figures include it. */
function answering(key: string, isMeasured: boolean, reason: string, { application, baseline }: Context): Condition {
  const subject = `Service ${key}`;
  const wasSilent =
    baseline?.loaded.some((one) => displayName(one) === subject) &&
    !peaksOf(baseline.incidents).some(({ service }) => service === key);
  return {
    id: "limit/measured",
    isMet: isMeasured || wasSilent === true || application.hosts.get(key)?.isOptional?.value === true,
    reason: `${reason} Give that Service a pod, or state that the limits may leave it out.`,
    ...stating({ subject, key: "optional", value: true }),
  };
}

function isMeasured(key: string, { watched }: Context): boolean {
  return watched.services.some((one) => !hasBackends(one) && serviceKey(one) === key);
}

/** A Service must have figures. A workload without figures is a failure already, because a limit names it. */
function figures({ object, name }: Subject, context: Context): readonly Condition[] {
  const key = serviceKey(object);
  const reason = `${name} has a limit, but no simulated pod answers it even without a fault.`;
  return object.kind === "Service" ? [answering(key, isMeasured(key, context), reason, context)] : [];
}

function backends({ object, name }: Subject, context: Context): readonly Condition[] {
  const { application, watched, baseline, findings } = context;
  return backendsOf(object)
    .filter(({ port }) => port !== ACTION_PORT)
    .map((backend) => {
      const isAnswering = watched.ports.get(object)?.includes(backendName(backend)) === true;
      const { service } = application.hosts.get(backendKey(object, backend)) ?? {};
      const reason = `${name} has a limit, but its backend ${backend.service}:${backend.port} answers nothing even without a fault.`;
      const missing = findings.find(
        (one) =>
          one.id === "no-backend" && displayName(one) === name && one.key === `${backend.service}:${backend.port}`,
      );
      if (service !== undefined && missing === undefined)
        return answering(serviceKey(service), isAnswering, reason, context);
      return {
        id: "limit/measured",
        isMet: isAnswering || (baseline !== null && missing !== undefined && isKnownTo(baseline, missing)),
        reason: `${reason} Correct that backend, or add its Service to the manifests.`,
      };
    });
}

/** Every stated need must answer, and so must each Service that a program behind a limit may need. */
function needs(subjects: readonly Subject[], context: Context): readonly Condition[] {
  const { application, confirmed, watched, objects } = context;
  const entryPoints = subjects.flatMap(({ object, name }) => (application.programs.has(name) ? [] : object));
  const { programs } = scopeOf(entryPoints, confirmed, "named");
  // An ExternalName inside the cluster that leads to none of the manifests' Services may fail in any incident.
  const aliases = objects.filter((one): one is Service => one.kind === "Service").filter(isExternal);
  const outside = aliases.filter(({ spec }) => !/\.svc(\.|$)/.test(spec.externalName ?? "")).map(serviceKey);
  return watched.workloads.flatMap(({ object, program: { needs, mentions } }) => {
    const name = displayNameOf(object);
    return [...needs, ...mentions].flatMap(({ value, evidence, isStated }): readonly Condition[] => {
      const isMet = value.some((key) => isMeasured(key, context) || outside.includes(key));
      const need = `Service ${value[0]} (${evidence}), which no simulated pod answers even without a fault`;
      if (!isStated)
        return programs.has(name) ? [answering(value[0]!, isMet, `${name} may need ${need}.`, context)] : [];
      const reason = `${name} needs ${need}, so the figures leave it out. Give that Service a pod, or remove it from needs.`;
      return [{ id: "limit/measured", isMet, reason }];
    });
  });
}

/** The ports that clients use must have pods. The rule `unknown-port` reports the named ports that no workload declares. */
function ports({ name, scope }: Subject, { calm }: Context): readonly Condition[] {
  return [...scope.providers].flatMap(({ service, workloads, clientPorts }) => {
    const withPods = portsWithPods(service, calm.trial);
    return clientPorts.flatMap(({ name: portName = "", port, targetPort }): readonly Condition[] => {
      const owner = workloads.find((one) => declaringContainerOf(one, targetPort || port));
      // A Service without any pod has a condition of its own.
      if (owner === undefined || withPods.length === 0) return [];
      const which =
        displayNameOf(service) === name ? `its port ${port}` : `the port ${port} of ${displayNameOf(service)}`;
      const reason = `${name} has a limit, but ${which} was not measured, because ${displayNameOf(owner)} has no pod. Give it a pod, or remove the port.`;
      return [{ id: "limit/measured", isMet: withPods.includes(portName), reason }];
    });
  });
}

/** No finding may say that the subject does worse in an incident with a limit than its figures show. */
function findings({ name, object, runs, scope }: Subject, context: Context): readonly Condition[] {
  const { application, manifests, baseline, unmeasured } = context;
  const isOnlyPossible = (one: string) => application.programs.has(one) && !scope.programs.has(one);
  const limited = runs.map(({ incident }) => incident);
  return unmeasured(object, limited).map((finding) => ({
    id: "limit/certain",
    isMet:
      isHarmless(manifests.statements ?? [], displayName(finding), finding.id) ||
      (baseline !== null && isKnownTo(baseline, finding)),
    reason: `${name} has a limit, but the figures ignore this ${finding.severity}: ${displayName(finding)} ${finding.text}.`,
    dismissed: `${displayName(finding)} ${finding.text}`,
    ...dismissing(finding, !isOnlyPossible(displayName(finding))),
  }));
}
