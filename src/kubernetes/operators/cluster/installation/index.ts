/**
 * Installs an operator: prepares the objects of its manifests, and its service account, arguments, environment
 * variables and files.
 */

import type { Definition } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { deepEqual } from "../../../../../models/kernel/equality.ts";
import type { ProcessId } from "../../../../../models/kernel/index.ts";
import type { Deployment, KubeObject, Pod, StringMap } from "../../../../../models/machinery/kinds/index.ts";
import { annotationOf, keyOf, valueAt, withMeta } from "../../../../../models/machinery/meta.ts";
import { parseApiVersion } from "../../../../../models/machinery/resources.ts";
import type { AccountName } from "../../../../../models/machinery/users.ts";
import { DEFAULT_STORAGE_CLASS_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import { distinctRemarks, type Remark, remark } from "../../../../engine/checkers/remarks.ts";
import { printable } from "../../../../engine/narration/text.ts";
import { inheritOrCompute } from "../../../../os/inherited.ts";
import { applySettings, type ProgramSettings } from "../../../../programs/program-settings.ts";
import { readImageFiles, withoutMounted } from "../../../../programs/sandbox/image-files.ts";
import { storageClass } from "../../../cluster/manifests/index.ts";
import type { ChartOptions } from "../../../cluster/manifests/rendering/helm.ts";
import { parseServiceAccount } from "../service-account.ts";
import { certificateFiles, DEFAULT_CERTIFICATE_FOLDERS, issuedSecrets, withAuthority } from "./certificates.ts";
import { type ContainerSettings, containerSettings } from "./container-settings.ts";
import { accountOf, findDeployment, podOf, remarksOfChoice } from "./deployment.ts";
import { describeVaryingFields, type ReadManifests, readSimulationManifests, type Sample } from "./manifests.ts";
import { installPepr } from "./pepr.ts";

/** The options of a simulation that say how its program is installed. */
export interface InstallationOptions {
  /**
   * The service account of the program, as `name` or `namespace/name`. It must be among the cluster's objects, and the
   * program may do only what its roles allow. Defaults to the account of `deployment`; without one, the program is an
   * administrator.
   */
  readonly serviceAccount?: string;
  /**
   * The operator's own Deployment, StatefulSet or DaemonSet among the manifests, as `name` or `namespace/name`. The
   * program runs in place of its pods, with their arguments, variables, files and service account. Use `false` if there
   * is none. By default, a Deployment is detected if the program is written in Go or the manifests belong to a
   * kubebuilder project. A Pepr module gets the Deployments that `pepr build` would write.
   */
  readonly deployment?: string | false;
  /**
   * The objects that users create, edit and delete, or the paths of their manifests. They may be of built-in kinds, such
   * as ConfigMaps. Defaults to `config/samples` of a kubebuilder project.
   */
  readonly samples?: readonly Sample[];
  /**
   * Files and folders of the project, by their absolute path in the container: `{ "/templates": "config/templates" }`.
   * Mounted volumes hide them. They must be UTF-8 text, and at most 2,000 files and 20 MB in total.
   */
  readonly files?: Readonly<Record<string, string | URL>>;
}

export interface Installation {
  /** The cluster's initial objects, or undefined if the simulation specifies none. */
  readonly objects: readonly KubeObject[] | undefined;
  /** Custom resources that workloads create. They are not among `objects`. */
  readonly samples: readonly KubeObject[];
  /**
   * The samples of built-in kinds. They are among `objects` too, because they often need each other. The scenario of a
   * workload that creates one leaves it out.
   */
  readonly builtInSamples: readonly KubeObject[];
  /** Describes the samples that are among neither, each with the reason. */
  readonly unusableSamples: readonly string[];
  /** The namespace for custom resources that name none: one that the operator watches. */
  readonly namespace: string;
  /** The program's service account, or null if the program is an administrator. */
  readonly account: AccountName | null;
  /** Further hosts that run the program, only to serve its webhooks. They get no faults. */
  readonly webhookHosts: readonly ProcessId[];
  /** Returns the Pod object for a host. Null if the program does not replace a Deployment. */
  readonly podOf: ((id: ProcessId) => Pod) | null;
  /**
   * Returns the settings that a host gets in addition to the simulation's options, and the certificate of the cluster's
   * authority. Null if there are none.
   */
  readonly settingsOf: ((id: ProcessId) => ContainerSettings & { readonly authority: string }) | null;
  /** The contents of the option `files` that no volume hides, by path. */
  readonly imageFiles: StringMap;
  readonly remarks: readonly Remark[];
  /** Renders the manifests again, and describes the fields that have changed. Returns null if none has. */
  readonly describeVaryingInput: () => string | null;
}

const FIRST_HOST = "operator-1";
/** Pepr serves webhooks from a Deployment of its own, so they stay available while the watcher is down. */
const WEBHOOK_HOST = "admission-1";

/** The API groups whose objects need controllers that the simulated cluster lacks. */
const ADD_ONS = ["cert-manager.io", "monitoring.coreos.com"];

/**
 * Reads an operator's manifests and works out how it is installed.
 *
 * @param name the name of the simulation
 * @param language the language of the program, or null if there is no program
 * @throws Error if the manifests or the options are invalid
 */
export function installOperator(
  name: string,
  given: {
    readonly objects: readonly unknown[];
    readonly manifests: readonly (string | URL)[];
    readonly helm?: ChartOptions;
  },
  options: InstallationOptions & ProgramSettings & { readonly program?: string | URL },
  language: "go" | "node" | null,
): Installation {
  const { serviceAccount, samples, files = {}, program } = options;
  const mayBePepr = language === "node" && program !== undefined && options.deployment === undefined;
  const pepr = mayBePepr ? installPepr(program, applySettings(options, FIRST_HOST, [FIRST_HOST]).env) : null;
  const cluster = { ...given, objects: [...given.objects, ...(pepr?.objects ?? [])] };
  const wanted = options.deployment ?? pepr?.deployment;
  const imageFiles = readImageFiles(files);
  const sources = [
    name,
    cluster.objects,
    cluster.manifests,
    { helm: cluster.helm ?? {}, samples: samples ?? [] },
  ] as const;
  // Rendering and parsing large definitions takes seconds, and a chart may generate other values each time.
  const read = inheritOrCompute(`seatrial:manifests:${JSON.stringify(sources)}`, () =>
    readSimulationManifests(...sources),
  );
  const objects = withoutReplaced(read.objects ?? [], cluster.objects);
  const isFitted = language === "go" || (language !== null && (read.isKubebuilder || typeof wanted === "string"));
  // A fitted installation replaces the authority that a chart has generated, so that one cannot change a run.
  const inputOf = (manifests: ReadManifests) =>
    [...withoutReplaced(manifests.objects ?? [], cluster.objects), ...manifests.samples].map((one) =>
      isFitted ? withAuthority(one, "") : one,
    );
  const describeVaryingInput = () => describeVaryingFields(inputOf(read), inputOf(readSimulationManifests(...sources)));
  const deployment = isFitted && wanted !== false ? findDeployment(objects, wanted) : null;
  const own = deployment === null ? null : accountOf(deployment);
  const accountName = serviceAccount ?? (own === null ? undefined : `${own.namespace}/${own.name}`);
  const account = accountName === undefined ? null : parseServiceAccount(accountName, objects);
  const ofChoice = deployment === null || wanted !== undefined ? [] : remarksOfChoice(objects, deployment);
  const ofWebhooks = pepr?.webhookDeployment ? findDeployment(objects, pepr.webhookDeployment) : null;
  if (isFitted)
    return {
      ...fitted({ ...read, objects, remarks: [...read.remarks, ...ofChoice] }, deployment, ofWebhooks, imageFiles),
      account,
      describeVaryingInput,
    };
  const parts = byDefinition(read, objects);
  // The cluster applies duplicates in order, so the last one counts. Removing them would change the runs of existing
  // simulations, and let an object in the code win over that of a file.
  const all = parts.builtInSamples.length > 0 ? withoutDuplicates([...objects, ...parts.builtInSamples]) : read.objects;
  return {
    ...read,
    ...parts,
    objects: all,
    namespace: "default",
    account,
    webhookHosts: [],
    podOf: null,
    settingsOf: null,
    imageFiles,
    describeVaryingInput,
  };
}

/** Splits samples into the custom resources that `objects` define, and the others. */
function byDefinition({ samples, unusableSamples }: ReadManifests, objects: readonly KubeObject[]) {
  const others = samples.filter((one) => !isDefined(one, objects));
  const ofAddOns = others.filter((one) => ADD_ONS.includes(groupOf(one)));
  return {
    samples: samples.filter((one) => isDefined(one, objects)),
    builtInSamples: others.filter((one) => !ofAddOns.includes(one)),
    unusableSamples: [...unusableSamples, ...ofAddOns.map(describeUndefined)],
  };
}

/** Describes a sample whose kind is neither built in nor defined by the manifests. */
export function describeUndefined({ kind, metadata }: KubeObject): string {
  return printable(
    `the sample ${kind} ${metadata.name}, because \`cluster.manifests\` lacks its CustomResourceDefinition`,
  );
}

/**
 * Builds the operator's installation from its manifests, and adds what a real cluster would provide: certificates and
 * StorageClasses.
 *
 * @param ofWebhooks a second Deployment of the program, which serves its webhooks
 */
function fitted(
  read: ReadManifests,
  deployment: Deployment | null,
  ofWebhooks: Deployment | null,
  imageFiles: StringMap,
): Omit<Installation, "account" | "describeVaryingInput"> {
  const { objects: given = [] } = read;
  const certificate = certificateFiles(given);
  const authority = certificate["ca.crt"]!;
  const issued = issuedSecrets(given, certificate);
  const isAddOn = (object: KubeObject) => ADD_ONS.includes(groupOf(object)) && !isDefined(object, given);
  const isReplaced = (object: KubeObject) => object === deployment || object === ofWebhooks;
  const kept = given.filter((object) => !isReplaced(object) && !isAddOn(object) && !isBudgetOf(deployment, object));
  const podOn = (id: ProcessId) => podOf((id === WEBHOOK_HOST ? ofWebhooks : deployment)!, id);
  const settingsOf = (id: ProcessId) => {
    const settings = deployment === null ? NO_SETTINGS : settingsIn(podOn(id), kept, issued, certificate);
    return { ...settings, files: { ...defaultFiles(settings, certificate), ...settings.files }, authority };
  };
  const settings = settingsOf(FIRST_HOST);
  const namespace = deployment === null ? "default" : watchedNamespace(deployment, settings.env, kept);
  const samples = read.samples.map((one) =>
    one.metadata.namespace === "default" ? withMeta(one, { namespace }) : one,
  );
  const parts = byDefinition({ ...read, samples }, kept);
  const hasClass = kept.some((one) => annotationOf(one, DEFAULT_STORAGE_CLASS_ANNOTATION) === "true");
  const objects = withoutDuplicates([
    ...kept.map((object) => withAuthority(object, authority)),
    ...issued,
    ...parts.builtInSamples,
    ...(hasClass ? [] : [storageClass("standard", true)]),
    ...classesNamedIn([...kept, ...samples].filter((one) => isDefined(one, kept))),
    ...(namespace === "default" ? [] : [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }]),
  ]);
  const leftOut = [
    ...new Set(given.filter((one) => isAddOn(one) && groupOf(one) !== ADD_ONS[0]).map(({ kind }) => kind)),
  ];
  return {
    objects: read.objects === undefined && samples.length === 0 ? undefined : withWebhooksLast(objects),
    ...parts,
    namespace,
    webhookHosts: ofWebhooks === null ? [] : [WEBHOOK_HOST],
    podOf: deployment === null ? null : podOn,
    settingsOf,
    imageFiles: withoutMounted(imageFiles, settings.mountPaths),
    remarks: [
      ...read.remarks,
      ...distinctRemarks(settings.remarks),
      ...(leftOut.length === 0 ? [] : [remark("operator/no-prometheus", leftOut)]),
    ],
  };
}

/** A webhook cannot answer before the operator has started, so it would refuse the objects that follow it. */
function withWebhooksLast(objects: readonly KubeObject[]): readonly KubeObject[] {
  const rankOf = ({ kind }: KubeObject) => Number(kind.endsWith("WebhookConfiguration"));
  return objects.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Whether an object is the PodDisruptionBudget of the operator's Deployment, which is not in the cluster. */
function isBudgetOf(deployment: Deployment | null, object: KubeObject): boolean {
  if (deployment === null || object.kind !== "PodDisruptionBudget") return false;
  const selector = valueAt(object, ".spec.selector");
  return object.metadata.namespace === deployment.metadata.namespace && deepEqual(selector, deployment.spec.selector);
}

const NO_SETTINGS: ContainerSettings = { args: [], env: {}, files: {}, mountPaths: [], remarks: [] };

/**
 * Computes a pod's container settings, and fills each Secret that is meant for certificates with `certificate`. In a
 * real cluster, cert-manager, a job or the operator itself would fill it.
 */
function settingsIn(pod: Pod, objects: readonly KubeObject[], issued: readonly KubeObject[], certificate: StringMap) {
  // Kubernetes publishes this ConfigMap in every namespace.
  const metadata = { name: "kube-root-ca.crt", namespace: pod.metadata.namespace! };
  const authority = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": certificate["ca.crt"] } };
  return containerSettings(pod, [...objects, authority], (name, mountPath) =>
    issued.some(({ metadata }) => metadata.name === name) || /cert|tls|webhook/i.test(`${name} ${mountPath}`)
      ? certificate
      : null,
  );
}

/**
 * Returns certificate files for controller-runtime's default folders. Skips a folder where a volume is mounted, because
 * the program is meant to find or write its own certificates there.
 */
function defaultFiles({ mountPaths }: ContainerSettings, certificate: StringMap): StringMap {
  const folders = DEFAULT_CERTIFICATE_FOLDERS.filter((folder) => !mountPaths.includes(folder));
  return Object.fromEntries(
    folders.flatMap((folder) => Object.entries(certificate).map(([name, text]) => [`${folder}/${name}`, text])),
  );
}

/**
 * Returns a namespace that the operator watches. An operator without a ClusterRole for its custom resources can watch
 * only its own namespace.
 */
function watchedNamespace({ metadata }: Deployment, env: StringMap, objects: readonly KubeObject[]): string {
  const named = (env["WATCH_NAMESPACE"] ?? env["WATCH_NAMESPACES"] ?? "").split(",")[0]!.trim();
  if (/^[a-z0-9-]+$/.test(named)) return named;
  const defined = definitionsIn(objects).map(({ spec }) => spec.group);
  const groups = ["*", ...(defined.length > 0 ? defined : ["", "apps", "batch"])];
  const isBound = ({ kind, metadata }: KubeObject) =>
    kind === "ClusterRole" &&
    objects.some((one) => one.kind === "ClusterRoleBinding" && valueAt(one, ".roleRef.name") === metadata.name);
  const isClusterWide = objects.filter(isBound).some((role) => {
    const rules = (valueAt(role, ".rules") ?? []) as readonly { readonly apiGroups?: readonly string[] }[];
    return rules.some(({ apiGroups = [] }) => apiGroups.some((group) => groups.includes(group)));
  });
  return isClusterWide ? "default" : (metadata.namespace ?? "default");
}

/** The StorageClasses that custom resources name. Without them, the operator's claims would stay pending. */
function classesNamedIn(resources: readonly KubeObject[]): readonly KubeObject[] {
  const named = JSON.stringify(resources).matchAll(/"storageClass(?:Name)?":"([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)"/g);
  return Array.from(named, ([, name]) => storageClass(name!, false));
}

function groupOf({ apiVersion }: KubeObject): string {
  return parseApiVersion(apiVersion).group;
}

function definitionsIn(objects: readonly KubeObject[]): readonly Definition[] {
  return (objects as readonly Definition[]).filter(({ kind }) => kind === "CustomResourceDefinition");
}

function isDefined(object: KubeObject, objects: readonly KubeObject[]): boolean {
  return definitionsIn(objects).some(({ spec }) => spec.group === groupOf(object) && spec.names.kind === object.kind);
}

/**
 * Removes objects with the same group, kind and key. The first one wins, so the user's object overrides a generated
 * one.
 */
function withoutDuplicates(objects: readonly KubeObject[]): readonly KubeObject[] {
  return Array.from(Map.groupBy(objects, identityOf).values(), ([first]) => first!);
}

/** Leaves out each object that a later file replaces. An object in the code is never replaced, but replaces the others. */
function withoutReplaced(objects: readonly KubeObject[], inCode: readonly unknown[]): readonly KubeObject[] {
  const nameOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata?.name}`;
  const own = (inCode as readonly (KubeObject & { readonly items?: readonly KubeObject[] })[]).flatMap(
    (one) => one.items ?? one,
  );
  const names = new Set(own.map(nameOf));
  return [...Map.groupBy(objects, identityOf).values()].map((same) => same.at(names.has(nameOf(same[0]!)) ? 0 : -1)!);
}

function identityOf(object: KubeObject): string {
  return `${groupOf(object)} ${object.kind} ${keyOf(object)}`;
}
