/** Defines how each flag of kube-apiserver is handled. A flag without a rule is rejected. */
import { join } from "node:path";
import { PLUGINS } from "../../../../../models/apiserver/admission/dynamic/types.ts";
import { DEFAULT_ADMISSION } from "../../../../../models/apiserver/admission/index.ts";
import { nodeRestriction } from "../../../../../models/apiserver/admission/nodes.ts";
import { serviceAccountToken } from "../../../../../models/apiserver/admission/service-accounts.ts";
import { portRange } from "../../../../../models/apiserver/allocation/range.ts";
import { cidrErrors, cidrOf } from "../../../../../models/machinery/net/index.ts";
import { UsageError } from "../../../../runner/files/usage-error.ts";
import { API_AUDIENCE } from "../../../cluster/http/auth/tokens.ts";
import { BUILT_IN_RESOURCES } from "../../../cluster/http/discovery/resources.ts";
import { OFF, ON } from "./feature-gates.generated.ts";
import { anyValue, eachItem, type FlagRule, Flags, loopbackPortOf, loopbackUrl, only, parseBoolean } from "./flags.ts";

/** The admission plugins that seatrial implements and that flags can turn on and off. */
const OUR_PLUGINS: readonly string[] = [
  ...DEFAULT_ADMISSION.filter((plugin) => plugin !== serviceAccountToken).map(({ name }) => name),
  ...Object.values(PLUGINS).flatMap(Object.values<string>),
];

/**
 * The other admission plugins of kube-apiserver (kubernetes pkg/kubeapiserver/options/plugins.go). seatrial never runs
 * them.
 */
const OTHER_PLUGINS = `AlwaysAdmit AlwaysDeny AlwaysPullImages ClusterTrustBundleAttest DenyServiceExternalIPs
  EventRateLimit ExtendedResourceToleration ImagePolicyWebhook JobValidation LimitPodHardAntiAffinityTopology
  NamespaceAutoProvision NamespaceExists NodeDeclaredFeatureValidator OwnerReferencesPermissionEnforcement
  PodGroupProtection PodGroupWorkloadExists PodNodeSelector PodTolerationRestriction`.split(/\s+/);

/** The kube-apiserver flags that are accepted and ignored, because they concern only logging, storage and shutdown. */
const WITHOUT_EFFECT = [
  "v",
  "vmodule",
  "logging-format",
  "log-flush-frequency",
  "etcd-prefix",
  "shutdown-delay-duration",
];

const LOOPBACK = only("127.0.0.1", "localhost");

const RULES: Readonly<Record<string, FlagRule>> = {
  ...Object.fromEntries(WITHOUT_EFFECT.map((name) => [name, anyValue])),
  "advertise-address": LOOPBACK,
  "allow-privileged": always(true),
  "anonymous-auth": always(true),
  "api-audiences": only(API_AUDIENCE),
  "authorization-mode": eachItem(only("RBAC")),
  "bind-address": LOOPBACK,
  "cert-dir": anyValue,
  "client-ca-file": anyValue,
  "disable-admission-plugins": eachItem((name) =>
    OUR_PLUGINS.includes(name) || OTHER_PLUGINS.includes(name) ? null : `Kubernetes has no plugin ${name}`,
  ),
  "enable-admission-plugins": eachItem((name) =>
    OUR_PLUGINS.includes(name) || name === "AlwaysAdmit" ? null : `seatrial has no plugin ${name}`,
  ),
  "enable-priority-and-fairness": always(false),
  "etcd-servers": loopbackUrl,
  "feature-gates": eachItem(featureGate),
  "insecure-port": (value) =>
    value === "0" ? null : "Kubernetes no longer has this port: use controller-runtime 0.9 or newer",
  profiling: always(false),
  "runtime-config": eachItem(runtimeConfig),
  "secure-port": (value) => (loopbackPortOf(`http://127.0.0.1:${value}`) === null ? "expected a port" : null),
  "service-cluster-ip-range": (value) =>
    cidrErrors(value).length === 0 && cidrOf(value).family === 4 && /\/(1[2-9]|2\d|30)$/.test(value)
      ? null
      : "seatrial supports only one range of IPv4, from /12 to /30",
  "service-node-port-range": (value) => (portRange(value) === null ? "expected a range such as 30000-32767" : null),
  "tls-cert-file": anyValue,
  "tls-private-key-file": anyValue,
};

function always(wanted: boolean): FlagRule {
  return (value) => (parseBoolean(value) === wanted ? null : `seatrial supports only ${wanted}`);
}

function featureGate(item: string): string | null {
  const [name = "", value = ""] = item.split("=").map((part) => part.trim());
  // Some gates in beta are on by default and others off, so either value changes something.
  if (name === "AllBeta") return "seatrial supports only the default of each gate";
  const isIn = (names: string) => names.trim().split(/\s+/).includes(name);
  const usual = isIn(ON);
  if (!usual && !isIn(OFF)) return `Kubernetes 1.36 has no gate ${name}`;
  return parseBoolean(value) === usual ? null : `seatrial supports only the default, ${name}=${usual}`;
}

/**
 * For each special key of kube-apiserver's flag `--runtime-config`, such as `api/ga` or `api/beta`, whether seatrial
 * serves the API versions that it stands for. These keys stand for several versions, or have a special name.
 */
const SERVED_SETS = new Map([
  ["api/v1", true],
  ["api/ga", true],
  ["api/beta", false],
  ["api/alpha", false],
]);

function runtimeConfig(item: string): string | null {
  const [key = "", value = ""] = item.split("=");
  if (key === "api/all") return "seatrial serves only the versions that are on by default";
  const isServed =
    SERVED_SETS.get(key) ??
    BUILT_IN_RESOURCES.some(({ apiVersion, name }) =>
      [apiVersion, `${apiVersion}/${name.split(".")[0]}`].includes(key),
    );
  if (parseBoolean(value || "true") === isServed) return null;
  return `seatrial ${isServed ? "always serves" : "does not serve"} ${key}`;
}

/**
 * Returns the rules for the flags about service account tokens. seatrial signs tokens with its own issuer and key, so
 * it accepts the values that envtest generates, but not values that a test suite chooses.
 */
function tokenRules(flags: Flags): Readonly<Record<string, FlagRule>> {
  const made = (file: string) => (value: string) =>
    value === join(flags.value("cert-dir") ?? "", file) ? null : "seatrial signs tokens with a key of its own";
  const address = `https://${flags.value("bind-address")}:${flags.value("secure-port")}/`;
  return {
    "service-account-issuer": (value) => (value === address ? null : only(API_AUDIENCE)(value)),
    "service-account-key-file": made("sa-signer.crt"),
    "service-account-signing-key-file": made("sa-signer.key"),
  };
}

/**
 * Reads the command line of kube-apiserver.
 *
 * @throws UsageError that names each flag that cannot be honoured
 */
export function parseApiServerFlags(args: readonly string[], warn: (line: string) => void) {
  const flags = new Flags(args);
  // Without a mode, the real server allows everything.
  flags.check({ ...RULES, ...tokenRules(flags) }, ["secure-port", "etcd-servers", "authorization-mode"]);
  if (flags.value("allow-privileged") === undefined)
    warn("--allow-privileged is missing, but seatrial always allows privileged containers");
  const tlsFile = (flag: string, name: string) => {
    const file = flags.value(flag);
    const folder = flags.value("cert-dir");
    if (file) return { flag, file };
    if (!folder) throw new UsageError(`--cert-dir or --${flag} is required`);
    return { flag: "cert-dir", file: join(folder, name) };
  };
  const clientCa = flags.value("client-ca-file");
  return {
    port: Number(flags.value("secure-port")),
    etcdPort: loopbackPortOf(flags.value("etcd-servers")!)!,
    cert: tlsFile("tls-cert-file", "apiserver.crt"),
    key: tlsFile("tls-private-key-file", "apiserver.key"),
    clientCa: clientCa ? { flag: "client-ca-file", file: clientCa } : null,
    apiServer: {
      disableAdmissionPlugins: disabledPlugins(flags),
      serviceClusterIPRange: flags.value("service-cluster-ip-range") ?? "10.0.0.0/24",
      serviceNodePortRange: flags.value("service-node-port-range") ?? "30000-32767",
    },
  };
}

function disabledPlugins(flags: Flags): readonly string[] {
  const enabled = flags.list("enable-admission-plugins");
  const disabled = flags.list("disable-admission-plugins");
  const both = enabled.filter((name) => disabled.includes(name));
  if (both.length > 0)
    throw new UsageError(`--enable-admission-plugins and --disable-admission-plugins both name ${both.join(", ")}`);
  // kube-apiserver runs NodeRestriction only on request.
  const off = [...disabled, nodeRestriction.name];
  return OUR_PLUGINS.filter((name) => off.includes(name) && !enabled.includes(name));
}
