import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import type { RoleBinding } from "../../../../models/machinery/rbac.ts";
import { nearestName } from "../../../engine/narration/nearest.ts";
import { hasBackends, ingressFindings } from "../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { podSpecFieldOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { localHostsIn, providersNamedIn, wrongPortsIn } from "../application/guesses/dependencies.ts";
import { allSettingsOf, settingsOf } from "../application/guesses/settings.ts";
import { besides, containersOf, selects } from "../application/selection.ts";
import { referencesIn } from "../references.ts";
import type { Finding } from "../result.ts";
import { type Context, finding, ofKind, type Rule } from "./context.ts";

/**
 * Rules that check references by name: from Ingresses, routes, webhooks and APIServices to Services, and from pods to
 * the objects that they use.
 */

const NAME_A_SERVICE = "name an existing Service and one of its ports";

export const backends: Rule = (context) =>
  context.objects.filter(hasBackends).flatMap((entry) =>
    ingressFindings(entry, ofKind<Service>(context, "Service")).map(({ hasService, ...found }): Finding => {
      // Operators create Services, too.
      const mayExist = !hasService && besides(entry, context.unseen).length > 0;
      return { ...found, severity: mayExist ? "note" : "warning", fix: NAME_A_SERVICE };
    }),
  );

interface ServiceReference {
  readonly namespace?: string;
  readonly name?: string;
  readonly port?: number;
}

interface Caller extends KubeObject {
  readonly spec?: { readonly service?: ServiceReference };
  readonly webhooks?: readonly {
    readonly failurePolicy?: string;
    readonly clientConfig?: { readonly service?: ServiceReference };
  }[];
}

const DEFAULT_PORT = 443;

/**
 * Reports webhooks and APIServices that call a Service or port that does not exist. Services in namespaces where the
 * manifests have no pods are assumed to exist.
 */
export const calledServices: Rule = (context) =>
  ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration", "APIService"]
    .flatMap((kind) => ofKind<Caller>(context, kind))
    .flatMap((caller) => {
      const calls = [
        {
          service: caller.spec?.service,
          field: "spec.service",
          effect: "its API is unavailable, and no namespace can be deleted",
        },
        ...(caller.webhooks ?? []).map(({ clientConfig, failurePolicy }, i) => ({
          service: clientConfig?.service,
          field: `webhooks[${i}].clientConfig.service`,
          effect:
            failurePolicy === "Ignore" ? "the webhook has no effect" : "the API refuses all that the webhook covers",
        })),
      ];
      const found = new Map<string, Finding>();
      for (const { service: { namespace, name, port = DEFAULT_PORT } = {}, field, effect } of calls) {
        const isThere = ({ metadata }: KubeObject) => metadata.namespace === namespace;
        if (name === undefined || !context.workloads.some(isThere)) continue;
        const service = ofKind<Service>(context, "Service").find((one) => isThere(one) && one.metadata.name === name);
        if (service?.spec.type === "ExternalName" || service?.spec.ports?.some((one) => one.port === port)) continue;
        const key = `${namespace}/${name}:${port}`;
        const target =
          service === undefined
            ? `Service ${namespace}/${name}, which does not exist`
            : `port ${port} of Service ${namespace}/${name}, which has no such port`;
        const text = `calls ${target}: ${effect}`;
        found.getOrInsert(key, finding(caller, "no-backend", "warning", { field, key, text, fix: NAME_A_SERVICE }));
      }
      return [...found.values()];
    });

/**
 * Whether one object name was probably meant to be the other: they differ only by a prefix, or by a typo in one word.
 */
function isMistakenFor(name: string, other: string): boolean {
  if (name.endsWith(`-${other}`) || other.endsWith(`-${name}`)) return true;
  const words = name.split("-");
  const otherWords = other.split("-");
  const [at, ...more] = words.flatMap((word, i) => (word === otherWords[i] ? [] : i));
  return (
    words.length === otherWords.length &&
    at !== undefined &&
    more.length === 0 &&
    nearestName(words[at]!, [otherWords[at]!]) !== null
  );
}

/**
 * Reports a workload whose ServiceAccount is not among the manifests. The account may be created elsewhere, so this is
 * a warning only if the manifests have an unused account with a similar name.
 */
export const serviceAccounts: Rule = (context) => {
  const accountOf = (workload: KubeObject) => podSpecOf(workload)?.serviceAccountName || "default";
  return context.workloads.flatMap((workload) => {
    const name = accountOf(workload);
    const given = besides(workload, ofKind(context, "ServiceAccount")).map(({ metadata }) => metadata.name);
    if (name === "default" || given.includes(name) || context.isDump) return [];
    const used = besides(workload, context.workloads).map(accountOf);
    const meant = given.find(
      (other) => !used.includes(other) && (other.startsWith(name) || isMistakenFor(name, other)),
    );
    const hint = meant === undefined ? "" : ` (did you mean ${meant}?)`;
    return finding(workload, "no-service-account", hint === "" ? "note" : "warning", {
      field: `${podSpecFieldOf(workload)}.serviceAccountName`,
      key: name,
      text: `gets no pods without ServiceAccount ${name}, which is not among the manifests${hint}: it is taken to exist`,
      fix: "add the ServiceAccount, or correct its name",
    });
  });
};

export const addresses: Rule = (context) =>
  context.workloads.flatMap((workload) => wrongAddressesOf(workload, context, "written"));

/**
 * Reports the addresses with a port that their Service does not have.
 *
 * @param ports `implied` selects the URLs without a port. A program may add one itself, so those count only for limits
 */
export function wrongAddressesOf(
  workload: KubeObject,
  { objects, application }: Pick<Context, "objects" | "application">,
  ports: "written" | "implied",
): readonly Finding[] {
  const namespace = workload.metadata.namespace ?? "default";
  const providers = application?.providers ?? new Map();
  const found = containersOf(workload).flatMap((container) => {
    const settings = settingsOf(workload, container, objects);
    return settings.flatMap((setting) =>
      wrongPortsIn(setting, namespace, providers)
        .filter(({ isImplied }) => isImplied === (ports === "implied"))
        .map(({ service, port }) => {
          // A command that also has a right address may never use the other one, such as that for TLS.
          const isSpare = (setting.kind === "argument" ? settings.filter(({ kind }) => kind === "argument") : [])
            .flatMap((one) => providersNamedIn(one, namespace, providers))
            .some((provider) => provider.service === service);
          return finding(workload, "wrong-address", isSpare && ports === "written" ? "note" : "warning", {
            field: setting.field,
            key: displayNameOf(service),
            text: `${ports === "written" ? "names the" : "uses the default"} port ${port} of ${displayNameOf(service)}, which it lacks (${setting.evidence})`,
            fix: `use a port of the Service: ${service.spec.ports?.map((one) => one.port).join(", ")}`,
          });
        }),
    );
  });
  return oncePerKey(found.toSorted((a, b) => Number(a.severity === "warning") - Number(b.severity === "warning")));
}

/**
 * Reports an address that lacks the prefix or suffix which both the workload and the Service have in their names.
 * Kustomize adds those to the names of objects, but not to the addresses in settings.
 */
export const renamedHosts: Rule = (context) =>
  context.workloads.flatMap((workload) => {
    const services = besides(workload, ofKind<Service>(context, "Service"));
    const { hostAliases = [] } = podSpecOf(workload) as { readonly hostAliases?: readonly { hostnames?: string[] }[] };
    const known = [...services.map(({ metadata }) => metadata.name), ...hostAliases.flatMap((one) => one.hostnames)];
    const hosts = allSettingsOf(workload, context.objects).flatMap((setting) =>
      localHostsIn(setting, workload.metadata.namespace ?? "default").map((host) => ({ host, setting })),
    );
    const found = hosts.flatMap(({ host, setting }) => {
      const meant = services.find(({ metadata }) => hasAffixesOf(workload, metadata.name, host));
      if (known.includes(host) || meant === undefined || selects(meant, workload)) return [];
      // A program that also has the right address may never use this one, and operators create Services, too.
      const isDoubtful =
        hosts.some((one) => one.host === meant.metadata.name) || besides(workload, context.unseen).length > 0;
      return finding(workload, "wrong-address", isDoubtful ? "note" : "warning", {
        field: setting.field,
        key: `host of ${displayNameOf(meant)}`,
        text: `names ${displayNameOf(meant)} without its prefix or suffix, so the address does not resolve (${setting.evidence})`,
        fix: "use the Service's whole name; kustomize's namePrefix and nameSuffix do not change addresses",
      });
    });
    return oncePerKey(found);
  });

/** Whether `name` is `base` with a prefix or a suffix that the workload's name has too. */
function hasAffixesOf({ metadata }: KubeObject, name: string, base: string): boolean {
  const at = `-${name}-`.indexOf(`-${base}-`);
  return at >= 0 && metadata.name.startsWith(name.slice(0, at)) && metadata.name.endsWith(name.slice(at + base.length));
}

function oncePerKey(findings: readonly Finding[]): readonly Finding[] {
  return [...new Map(findings.map((one) => [one.key, one])).values()];
}

/**
 * Reports a reference to a missing ConfigMap or Secret if an unused one has nearly the same name. Otherwise, a missing
 * one is assumed to exist.
 */
export const misnamedReferences: Rule = (context) =>
  context.workloads.flatMap((workload) =>
    oncePerKey(
      referencesIn(workload).flatMap(({ kind, name, field }) => {
        const given = besides(workload, ofKind(context, kind)).map(({ metadata }) => metadata.name);
        if (context.isDump || given.includes(name)) return [];
        const isUsed = (other: string) =>
          besides(workload, context.workloads)
            .flatMap(referencesIn)
            .some((one) => one.kind === kind && one.name === other);
        const meant = given.find((other) => isMistakenFor(name, other) && !isUsed(other));
        if (meant === undefined) return [];
        return finding(workload, "misnamed-reference", "warning", {
          field,
          key: `${kind} ${name}`,
          text: `does not start without ${kind} ${name}, which is not among the manifests (did you mean ${meant}?)`,
          fix: `add the ${kind}, or correct its name`,
        });
      }),
    ),
  );

/**
 * Reports a role binding that names a workload's ServiceAccount, but in a namespace where the manifests have no such
 * account.
 */
export const boundAccounts: Rule = (context) =>
  ["RoleBinding", "ClusterRoleBinding"]
    .flatMap((kind) => ofKind<RoleBinding>(context, kind))
    .flatMap((binding) => {
      const subjects = (binding.subjects ?? []).filter(
        ({ kind, name }) => kind === "ServiceAccount" && name !== "default",
      );
      return oncePerKey(
        subjects.flatMap(({ name }) => {
          const homes = ofKind(context, "ServiceAccount").flatMap(({ metadata }) =>
            metadata.name === name ? metadata.namespace : [],
          );
          const named = subjects.flatMap((one) =>
            one.name === name ? one.namespace || binding.metadata.namespace : [],
          );
          if (context.isDump || homes.length === 0 || homes.some((home) => named.includes(home))) return [];
          return finding(binding, "misnamed-reference", "warning", {
            field: "subjects",
            key: name,
            text: `grants its role to ServiceAccount ${named[0]}/${name}, but that account is in namespace ${homes[0]}`,
            fix: `correct the subject, or install with --namespace ${named[0]}`,
          });
        }),
      );
    });
