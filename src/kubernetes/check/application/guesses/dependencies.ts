/** Infers which Services a program depends on from the host names in its settings. */
import type { Container, KubeObject, Service } from "../../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../../cluster/driver/names.ts";
import { podSpecOf } from "../../../cluster/manifests/index.ts";
import { containersOf, declaredPort, mountsOf, serviceKey } from "../selection.ts";
import type { Application, Dependency, Fact, Program, Provider } from "../types.ts";
import { BROKER_PORTS, imageNameOf, isMonitoring, isScraper, knownProgramOf, STORE_PORTS } from "./known-programs.ts";
import { type Configured, lineOf, possibleSettingsOf, type Setting } from "./settings.ts";
import { awaitedHosts } from "./waits.ts";

/**
 * Matches the names of optional dependencies, such as metrics, tracing and mail. A program keeps answering when these
 * are down.
 */
const OPTIONAL =
  /metric|exporter|statsd|otel|otlp|opentelemetry|jaeger|zipkin|tracing|telemetry|sentry|alertmanager|pushgateway|fluent|syslog|smtp|mail|memcache|webhook|callback|notif|no_proxy|allowed|origins|trivy|scanner|jobservice|backup|gossip|memberlist|(^|[-_.])(dex|cors|public|external)($|[-_.])/i;
/**
 * Matches the name of a setting that holds the address of a user interface. Such an address is for links and redirects,
 * and is not a dependency.
 */
const LINK = /(portal|frontend|dashboard|(^|[-_.])ui)[-_.]?url/i;
/** Matches the name of a setting whose whole value may be a host name. */
const ADDRESS =
  /host|addr|url|uri|server|endpoint|service|svc|broker|node|seed|upstream|backend|master|primary|dsn|connect/i;
/** Matches the images of proxies, which do nothing but forward requests. */
const PROXIES = /^(nginx|haproxy|envoy|caddy|httpd|openresty|varnish|pgbouncer|pgpool|proxysql)/;
/** A host name, with what comes before it in a URL, and its port. */
const HOST =
  /(?<![\w.-])(?<=(\/\/|@|@tcp\(|\b[Hh]ost=|\b[Ss]erver=)?)([a-z][a-z0-9-]*(?:\.[a-z0-9-]+)*)\.?(?::(\d+))?(?![\w-])/g;
/**
 * Matches the port and protocol labels at the start of an SRV record name. A host name follows them, as it follows the
 * `//` of a URL.
 */
const SRV_PREFIX = /(?<![\w.-])_[a-z0-9-]+\._(?:tcp|udp)\./g;

/** Returns the Services of other workloads that the settings name, and says which the program seems to do without. */
function mentionsIn(workload: KubeObject, containers: readonly Configured[], providers: ReadonlyMap<string, Provider>) {
  const { namespace = "default" } = workload.metadata;
  return containers.flatMap(({ container, settings }, i) => {
    const isAside = i > 0 && OPTIONAL.test(`${container.name} ${imageNameOf(container)}`);
    return settings.flatMap((setting) => {
      const asHosts = providersNamedIn(setting, namespace, providers);
      // Any value that is the name of a Service may be its address, whatever the setting is called.
      const asValue =
        setting.kind === "file" ? [] : (resolve(setting.text.replace(/:\d+$/, ""), namespace, providers) ?? []);
      return [...new Set(asHosts.concat(asValue))]
        .filter(({ workloads, isOptional }) => !workloads.includes(workload) && isOptional?.value !== true)
        .map((provider) => {
          const isUnlikely =
            isAside ||
            !asHosts.includes(provider) ||
            provider.workloads.length === 0 ||
            isTurnedOff(setting, settings) ||
            // The files of a scraper list its targets.
            (setting.kind === "file" && isScraper(container)) ||
            seemsOptional(provider, setting) ||
            isOnlyMonitoring(provider, container);
          return { provider, setting, container, isUnlikely };
        });
    });
  });
}

function podsKeyOf({ provider }: { readonly provider: Provider }): string {
  return provider.workloads.map(displayNameOf).join() || serviceKey(provider.service);
}

/** Returns one dependency for each set of pods that the mentions lead to. */
function weakNeedsOf(
  mentions: readonly { provider: Provider; setting: Fact<string> | Setting }[],
): readonly Fact<Dependency>[] {
  return [...Map.groupBy(mentions, podsKeyOf).values()].map((group) => {
    const { evidence, field } = group[0]!.setting;
    const value = [...new Set(group.map(({ provider }) => serviceKey(provider.service)))];
    return { value, evidence, field: field!, isWeak: true };
  });
}

export function inferNeeds(
  workload: KubeObject,
  containers: readonly Configured[],
  providers: ReadonlyMap<string, Provider>,
  objects: readonly KubeObject[],
): Pick<Program, "needs" | "mentions"> {
  const { namespace = "default" } = workload.metadata;
  const found = mentionsIn(workload, containers, providers)
    .filter(({ isUnlikely }) => !isUnlikely)
    // Files name all sorts of peers, so their other hosts are only possible dependencies.
    .filter(
      ({ provider, setting, container }) =>
        setting.kind !== "file" || forwardsBy(container, setting) || isStore(provider),
    )
    .map(({ provider, setting, container }) => ({
      provider,
      setting,
      isStrong: isStrong(provider, setting, container),
      isLikely: isStrong(provider, asOwn(setting), container),
    }));
  const waits = awaitedHosts(workload, objects).flatMap((wait) => {
    const provider = resolve(wait.value, namespace, providers);
    if (provider === undefined || provider.workloads.includes(workload) || provider.isOptional?.value) return [];
    return [{ provider, setting: wait, isStrong: isStore(provider) && !isBroker(provider) }];
  });
  const awaited = waits.filter(({ provider }) => provider.workloads.length > 0);
  const byPods = Map.groupBy([...found, ...awaited], podsKeyOf);
  const needs = [...byPods.values()].map((group): Fact<Dependency> => {
    const wait = awaited.find((one) => group.includes(one));
    // A pod may wait only for another one to set something up. If its program has the address too, it uses it.
    const isConfirmed = wait !== undefined && !isBroker(wait.provider) && found.some((one) => group.includes(one));
    const { evidence, field } = (group.find((one) => one.isStrong) ?? group[0]!).setting;
    const isWeak = !isConfirmed && !group.some((one) => one.isStrong);
    return {
      value: [...new Set(group.map(({ provider }) => serviceKey(provider.service)))],
      evidence: isConfirmed ? `${group[0]!.setting.evidence}, and ${wait.setting.evidence}` : evidence,
      field: field!,
      ...(isWeak && { isWeak }),
      ...(isWeak && found.some((one) => one.isLikely && group.includes(one)) && { isLikely: true }),
      ...(isWeak && wait !== undefined && { isAwaited: true }),
    };
  });
  // The sidecars of a scraper mount its list of targets too, and a store often shares a ConfigMap with its clients.
  const isClient = !containers.some(
    ({ container }, i) => (i === 0 && isScraper(container)) || knownProgramOf(container).keepsData,
  );
  const readers = containers.map((one) => ({
    ...one,
    settings: [...one.settings, ...possibleSettingsOf(workload, one.container, objects)],
  }));
  const further = mentionsIn(workload, readers, providers).filter((one) => !byPods.has(podsKeyOf(one)));
  const possible = further.filter(({ isUnlikely }) => isClient && !isUnlikely);
  const rest = [...further, ...waits].filter(
    (one) => !byPods.has(podsKeyOf(one)) && !possible.some((other) => podsKeyOf(other) === podsKeyOf(one)),
  );
  // A statement that a Service is not optional makes every mention of it a need.
  const withStatement = (need: Fact<Dependency>): Fact<Dependency> => {
    const stated = need.value.map((key) => providers.get(key)!.isOptional).find((one) => one !== null);
    return stated === undefined ? need : { ...stated, value: need.value };
  };
  const mentions = weakNeedsOf(rest).map(withStatement);
  return {
    needs: [
      ...[...needs, ...weakNeedsOf(possible)].map(withStatement),
      ...mentions.filter(({ isStated }) => isStated),
      ...(needs.length > 0 ? needOfDns(workload, providers) : []),
    ],
    mentions: mentions.filter(({ isStated }) => !isStated),
  };
}

/**
 * Returns the keys of the Services that a program needs, directly or through other programs.
 *
 * @param countsWeak whether one step on the way may be a weak guess. Longer chains of them would reach almost everything
 */
export function servicesNeededBy(
  program: Program,
  { programs, providers }: Application,
  countsWeak: boolean,
): readonly string[] {
  const behind = (key: string) => providers.get(key)?.workloads.map((one) => programs.get(displayNameOf(one))!) ?? [];
  const strongOf = ({ needs }: Program) => needs.flatMap(({ value, isWeak }) => (isWeak ? [] : value));
  const closureOf = (first: readonly string[]) => {
    const keys = new Set(first);
    for (const key of keys) for (const next of behind(key).flatMap(strongOf)) keys.add(next);
    return [...keys].filter((key) => !program.services.includes(key));
  };
  const strong = closureOf(strongOf(program));
  if (!countsWeak) return strong;
  return closureOf([program, ...strong.flatMap(behind)].flatMap(({ needs }) => needs.flatMap(({ value }) => value)));
}

export function isProxy(container: Container): boolean {
  return PROXIES.test(imageNameOf(container));
}

/** Matches the directives with which nginx, Caddy and Apache forward requests. */
const PROXY_DIRECTIVE = /\b((proxy|fastcgi|uwsgi|grpc)_pass|reverse_proxy|ProxyPass)\s/;

/**
 * Whether a container forwards requests to the hosts that a setting names. An image with a name of its own counts only
 * for a proxy's file, and with a further sign of that proxy, because several programs may mount one ConfigMap.
 */
function forwardsBy(container: Container, setting: Setting): boolean {
  if (isProxy(container)) return true;
  const { command = [], args = [] } = container;
  const folders = mountsOf(container).map(({ mountPath }) => mountPath);
  const words = [imageNameOf(container), ...command, ...args, ...folders].join(" ").split(/\W/);
  return setting.kind === "file" && PROXY_DIRECTIVE.test(lineOf(setting)) && words.some((word) => PROXIES.test(word));
}

function seemsOptional(provider: Provider, { kind, name }: Setting): boolean {
  // The name of a release comes first in those of its Services, and may be any word.
  const lastWords = provider.service.metadata.name.split("-").slice(-2).join("-");
  return (
    provider.isForMetrics ||
    (OPTIONAL.test(lastWords) && !isStore(provider)) ||
    (kind !== "file" && (OPTIONAL.test(name) || LINK.test(name)))
  );
}

/** Whether a Service leads to a monitoring program, of which the client is neither a part nor a proxy. */
function isOnlyMonitoring({ service, workloads }: Provider, client: Container): boolean {
  const { port = 0, targetPort = port } = service.spec.ports?.[0] ?? {};
  // The server is the container that declares the first port of the Service, or else the first container.
  const servers = workloads.map(containersOf).map((all) => all.find((one) => declaredPort(one, targetPort)) ?? all[0]!);
  const isOwn = servers.some((server) => imageNameOf(server) === imageNameOf(client));
  return servers.every(isMonitoring) && !hasPortAmong(service, STORE_PORTS) && !isOwn && !isProxy(client);
}

/** Matches the name of a setting for a database, or for the server to which a program passes its requests on. */
const ESSENTIAL = /(^|[-_.])(db|database|api|backend|upstream)([-_.]|$)/i;

/** Matches the URL of a database, and captures the first label of its host. */
const STORE_URL = /\b(?:postgres(?:ql)?|mysql|mongodb|rediss?)(?:\+\w+)?:\/\/(?:\S*@)?([\w-]+)/;

/** Matches the name of a setting that uses a store as a message broker, such as `CELERY_BROKER_URL`. */
const BROKER_SETTING = /broker/i;

/** Whether few programs could answer without a Service. */
function isStrong(provider: Provider, setting: Setting, client: Container): boolean {
  const { name, text, field, isShared } = setting;
  if (isShared) return false;
  if (forwardsBy(client, setting)) return true;
  // The parts of one broker need each other, such as a Kafka broker and its controllers.
  if (isBroker(provider) || BROKER_SETTING.test(name)) return knownProgramOf(client).isBroker === true;
  const isUrlOfStore = STORE_URL.exec(text)?.[1] === provider.service.metadata.name;
  return isStore(provider) || isUrlOfStore || (ESSENTIAL.test(name) && !field.includes(".envFrom["));
}

/** Returns a setting as if the container had set it itself, rather than through an `envFrom`. */
function asOwn({ isShared: _, ...setting }: Setting): Setting {
  return { ...setting, field: "" };
}

/** Matches the name of a switch, and captures its feature and its verb: `SEARCH_ENABLED`, `--disable-search`. */
const SWITCH = /^(?:(use|enable|disable)_(\w+)|(\w+)_(enabled?|disabled?))$/;

/** Whether a switch turns off the feature that a setting belongs to, as `SEARCH_ENABLED=false` does for `SEARCH_URL`. */
function isTurnedOff(setting: Setting, settings: readonly Setting[]): boolean {
  const wordsOf = ({ name }: Setting) => name.toLowerCase().replace(/^-+/, "").replace(/[-.]/g, "_");
  return settings.some((other) => {
    const [, before, first, feature = first, verb = before] = SWITCH.exec(wordsOf(other)) ?? [];
    const off = verb?.startsWith("dis") ? /^(true|1|yes)$/i : /^(false|0|no|off)$/i;
    return feature !== undefined && off.test(other.text) && wordsOf(setting).startsWith(`${feature}_`);
  });
}

function hasPortAmong({ spec }: Service, ports: readonly number[]): boolean {
  return (spec.ports ?? []).some(({ port }) => ports.includes(port));
}

function isBroker({ service, workloads }: Provider): boolean {
  const containers = workloads.flatMap(containersOf);
  return hasPortAmong(service, BROKER_PORTS) || containers.some((one) => knownProgramOf(one).isBroker);
}

function isStore({ service, workloads }: Provider): boolean {
  const stores = workloads
    .flatMap(containersOf)
    .filter((one) => !["prometheus", "all-in-one"].includes(imageNameOf(one)));
  return hasPortAmong(service, STORE_PORTS) || stores.some((one) => knownProgramOf(one).keepsData);
}

/**
 * Returns the Services that a setting names as hosts. A word counts as a host if it is in a URL, has a port or a
 * namespace, or is the value of an address setting.
 */
export function providersNamedIn(
  setting: Setting,
  namespace: string,
  providers: ReadonlyMap<string, Provider>,
): readonly Provider[] {
  const text = (setting.kind === "file" ? lineOf(setting) : setting.text).replace(SRV_PREFIX, "//");
  return [...text.matchAll(HOST)].flatMap(({ 1: lead, 2: host = "", 3: port, index }) => {
    const provider = resolve(host, namespace, providers);
    if (provider === undefined) return [];
    const { clusterIP, ports = [] } = provider.service.spec;
    if (port !== undefined)
      return clusterIP === "None" || ports.some((one) => one.port === Number(port)) ? [provider] : [];
    const key =
      setting.kind === "file"
        ? (/([\w.-]+)["']?\s*[=: ]\s*["']?$/.exec(text.slice(Math.max(0, index - 60), index))?.[1] ?? "")
        : setting.name;
    const isValue = setting.kind === "file" || text.split(/[\s,;]+/).includes(host);
    const isAddress =
      isValue && ADDRESS.test(key) && !/(service|svc|node|server|master)[-_.]?(name|account)/i.test(key);
    return lead !== undefined || host.includes(".") || isAddress ? [provider] : [];
  });
}

/** Returns the port that a URL without one stands for, given the texts around its host. */
function impliedPortOf(before: string, after: string): number | undefined {
  // A variable may follow the colon.
  if (after.startsWith(":")) return undefined;
  return before.endsWith("http://") ? 80 : before.endsWith("https://") ? 443 : undefined;
}

/** Returns the Services that an environment variable or argument names with a port that the Service does not have. */
export function wrongPortsIn(
  setting: Setting,
  namespace: string,
  providers: ReadonlyMap<string, Provider>,
): readonly { readonly service: Service; readonly port: number; readonly isImplied: boolean }[] {
  if (setting.kind === "file") return [];
  return [...setting.text.matchAll(HOST)].flatMap(({ 1: lead, 2: host = "", 3: digits, 0: all, index }) => {
    const provider = resolve(host, namespace, providers);
    // The tag of an image and the password of a user follow a colon, too.
    const isAddress =
      (lead !== undefined || host.includes(".") || ADDRESS.test(setting.name)) &&
      !/image/i.test(setting.name) &&
      !/[@.]/.test(setting.text.charAt(index + all.length));
    const isImplied = digits === undefined;
    const port = isImplied
      ? impliedPortOf(setting.text.slice(0, index), setting.text.slice(index + all.length))
      : Number(digits);
    if (provider === undefined || port === undefined || !isAddress || seemsOptional(provider, setting)) return [];
    const { service } = provider;
    return service.spec.clusterIP === "None" || service.spec.ports?.some((one) => one.port === port)
      ? []
      : { service, port, isImplied };
  });
}

/** Matches the name of a setting whose value is surely a host. Others, such as `CACHE_BACKEND=redis`, may name a driver. */
const HOST_SETTING = /(host(name)?|addr(ess)?)(es|s)?$/i;

/** Returns the hosts in an environment variable or argument that only a Service of the given namespace can provide. */
export function localHostsIn(setting: Setting, namespace: string): readonly string[] {
  if (setting.kind === "file") return [];
  const { name, text } = setting;
  return [...text.matchAll(HOST)].flatMap(({ 1: lead, 2: host = "", 3: port, 0: all, index }) => {
    const [service = "", home = namespace, ...rest] = host.replace(/\.svc(\..*)?$/, "").split(".");
    const isUser = /^[^\s/,;]*@/.test(text.slice(index + all.length));
    const isValue = text.split(/[\s,;]+/).includes(all) && (port === undefined ? HOST_SETTING : ADDRESS).test(name);
    return home === namespace && rest.length === 0 && !isUser && (lead !== undefined || isValue) ? service : [];
  });
}

/** The Service that the DNS of a cluster finds for `db`, `db.shop.svc.cluster.local` or `db-0.db`. */
function resolve(host: string, namespace: string, providers: ReadonlyMap<string, Provider>): Provider | undefined {
  const labels = host.replace(/\.svc(\..*)?$/, "").split(".");
  const named = ([name, home = namespace, ...rest]: readonly string[]) =>
    rest.length === 0 ? providers.get(`${home}/${name}`) : undefined;
  const ofPod = /-\d+$/.test(labels[0]!) ? named(labels.slice(1)) : undefined;
  return named(labels) ?? ofPod;
}

/**
 * Returns a workload's dependency on the cluster DNS. There is one only if the manifests include the DNS Service, and
 * the workload's pods use it.
 */
function needOfDns(workload: KubeObject, providers: ReadonlyMap<string, Provider>): readonly Fact<Dependency>[] {
  const { dnsPolicy = "ClusterFirst", hostNetwork = false } = podSpecOf(workload)!;
  if (dnsPolicy !== "ClusterFirstWithHostNet" && (dnsPolicy !== "ClusterFirst" || hostNetwork)) return [];
  const dns = [...providers.values()].find(
    ({ service: { metadata, spec } }) =>
      spec.ports?.some(({ port }) => port === 53) &&
      [metadata.name, metadata.labels?.["k8s-app"] ?? ""].some((name) => /^(kube-dns|coredns)$/.test(name)),
  );
  if (!dns?.workloads.length || dns.workloads.includes(workload) || dns.isOptional?.value) return [];
  return [{ value: [serviceKey(dns.service)], evidence: "it looks up host names" }];
}
