import { performance } from "node:perf_hooks";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { UNIX_EPOCH_US } from "../../../../models/machinery/time.ts";
import { printable } from "../../../engine/narration/text.ts";
import { UsageError } from "../../../runner/files/usage-error.ts";
import { assertWritable } from "../../../runner/files/writing.ts";
import { interactiveClusterSpec } from "../../cluster/driver/sizing.ts";
import { withServiceAccounts } from "../../cluster/http/auth/settings.ts";
import {
  asDecoded,
  formatDiagnostics,
  ignoredInClientManifests,
  readManifests,
} from "../../cluster/manifests/index.ts";
import { withAllKinds } from "../../cluster/system/all-kinds.ts";
import { controllersIn } from "../../cluster/system/optional-controllers.ts";
import type { ClusterOptions } from "../../cluster/system/system.ts";
import { loadManifestPath } from "../../input/manifests.ts";
import { loadNodes } from "../../input/nodes.ts";
import type { ServedCluster } from "../cluster.ts";
import type { FaultController } from "../control/control.ts";
import { bareFaults } from "../control/definitions.ts";
import { ClockPacer, type Speed } from "../pace.ts";
import { startServedCluster } from "../start.ts";
import { servedScenario } from "../suite.ts";
import { Credentials } from "./authentication.ts";
import { createTlsIdentity, type TlsIdentity } from "./certificates.ts";
import { assertOwnKubeconfig } from "./kubeconfig.ts";
import { RecordingWriter } from "./recording.ts";
import { apiListener, type Listener, LocalServer } from "./server.ts";
import { Ticker } from "./ticker.ts";
import { callWebhook } from "./webhooks.ts";

/** The options of `serve`. */
export interface ServeCommandOptions {
  readonly kubeconfig: string;
  /** Additional kubeconfigs to write for service accounts, each as `namespace/name=file`. */
  readonly serviceAccount?: readonly string[];
  readonly manifests?: readonly string[];
  readonly nodes?: readonly string[];
  /** Whether to serve only the API, without nodes, controllers or a scheduler. */
  readonly bare?: boolean;
  /** Whether pods start even if the Secrets and ConfigMaps that they need are missing. */
  readonly assumeSecrets?: boolean;
  /** Patterns of images that cannot be pulled. */
  readonly missingImages?: readonly string[];
  readonly port: number;
  readonly speed: Speed;
  readonly record: string;
  readonly open?: boolean;
}

const clockUs = () => Math.round(performance.now() * 1000);
const wallUs = () => Date.now() * 1000 + UNIX_EPOCH_US;

/** Starts a cluster and its server, and writes the kubeconfig. Time passes while `ticker` runs; then call `close`. */
export async function startServing(
  options: ServeCommandOptions,
  pageListener: (cluster: ServedCluster, control: FaultController) => Listener,
  warn: (line: string) => void,
) {
  assertWritable({ "--kubeconfig": options.kubeconfig, "--record": options.record });
  assertOwnKubeconfig(options.kubeconfig);
  const credentials = new Credentials(options.kubeconfig, options.serviceAccount ?? [], options.record);
  const objects = loadObjects(options.manifests ?? [], warn);
  const identity = await createTlsIdentity();
  const { token, secretKey } = credentials;
  const { port, ...serving } = await serveCluster(options, {
    objects,
    identity,
    secretKey,
    listenerFor: (cluster, control) => {
      for (const line of cluster.refusals) warn(line);
      return apiListener(cluster, token, pageListener(cluster, control), credentials.authFor(cluster, warn));
    },
  });
  credentials.writeKubeconfigs(port, identity.ca);
  return { ...serving, pageUrl: `http://127.0.0.1:${port}/${token}/page` };
}

/** The options that concern the cluster itself. Without `record`, nothing is recorded. */
type ServedOptions = Omit<ServeCommandOptions, "kubeconfig" | "record"> & { readonly record?: string };

/**
 * The setup that a command provides for a served cluster: its initial objects, its TLS identity, and how clients are
 * authenticated.
 */
interface ServedSetup {
  readonly objects: readonly KubeObject[];
  readonly identity: TlsIdentity;
  /** The key for the service account tokens in Secrets. */
  readonly secretKey: string;
  /** API server settings that override the defaults of `serve`. */
  readonly apiServer?: NonNullable<ClusterOptions["config"]>["apiServer"];
  /** Whether to add a default StorageClass if the objects have none. Defaults to true. */
  readonly addsStorageClass?: boolean;
  listenerFor(cluster: ReturnType<typeof startServedCluster>, control: FaultController): Listener;
}

/** Starts a cluster and its server. Time passes while `ticker` runs; then call `close`. */
export async function serveCluster(options: ServedOptions, setup: ServedSetup) {
  const { objects, identity } = setup;
  const isBare = options.bare === true;
  const scenario = servedScenario(withServedDefaults(systemFor(options, objects), isBare, setup));
  const first = isBare ? [...objects, ...bareFaults()] : objects;
  let answer: Listener = () => {};
  const server = new LocalServer(identity, (request, response) => answer(request, response));
  // A taken port shows before the cluster starts.
  const port = await server.listen(options.port);
  const recording = options.record === undefined ? null : new RecordingWriter(options.record, scenario);
  const cluster = startServedCluster(
    scenario,
    (event) => recording?.add(event),
    clockUs,
    new Date().toISOString(),
    first,
    setup.addsStorageClass,
  );
  cluster.whenWritten = () => recording?.flush();
  cluster.reviewer = callWebhook;
  cluster.clientsWallUs = wallUs;
  const pace = new ClockPacer(cluster, options.speed, clockUs());
  const ticker = new Ticker(() => {
    cluster.answerQueued();
    const waitMs = pace.step(clockUs());
    cluster.checkpointIfDue();
    recording?.flush();
    return waitMs;
  });
  cluster.whenQueued = () => ticker.wake();
  const api = setup.listenerFor(cluster, pace.control);
  answer = (request, response) => {
    api(request, response);
    ticker.wake();
  };
  const close = async () => {
    server.close();
    cluster.checkpoint();
    await recording?.end();
  };
  return { cluster, ticker, close, port };
}

function systemFor(options: ServedOptions, objects: readonly KubeObject[]): ClusterOptions {
  const { config, images = [], ...spec } = interactiveClusterSpec(objects, loadNodes(options.nodes ?? []));
  const missing = (options.missingImages ?? []).map((image) => {
    if (image === "" || image.slice(1, -1).includes("*"))
      throw new UsageError(
        `--missing-images ${printable(image)}: expected an image, with * only at its beginning or end`,
      );
    return { image, pullFails: true };
  });
  const kubelet = { awaitsSecrets: options.assumeSecrets !== true };
  const system = { ...spec, images: [...missing, ...images], config: { ...config, kubelet } };
  return withAllKinds(options.bare === true ? { ...system, nodes: 0 } : system, objects);
}

/**
 * Gives a served cluster the admission plugins, the objects and the service accounts of a real one. Controllers give
 * each namespace its default service account and the API's CA certificate, and deleting a namespace also deletes
 * everything that clients have created in it.
 *
 * @param isBare whether to behave as envtest does, where pods need no service account and policies get no status
 */
function withServedDefaults(system: ClusterOptions, isBare: boolean, setup: ServedSetup): ClusterOptions {
  const authority = setup.identity.ca;
  const { config, ...usual } = withServiceAccounts(system, { authority, key: setup.secretKey });
  const apiServer = {
    ...config?.apiServer,
    disableAdmissionPlugins: isBare ? ["ServiceAccount"] : [],
    ...(isBare && { skipsPolicyStatus: true }),
    ...setup.apiServer,
  };
  const publisher = { "root-ca-certificate-publisher": { authority } };
  const controllers = { ...config?.controllers, ...controllersIn("served"), ...publisher };
  return withAllKinds({ ...usual, config: { ...config, apiServer, controllers } });
}

function loadObjects(paths: readonly string[], warn: (line: string) => void): readonly KubeObject[] {
  const files = paths.flatMap((path) => loadManifestPath(path));
  const { objects, warnings, flaws: errors } = readManifests(files, ignoredInClientManifests);
  for (const line of formatDiagnostics(warnings)) warn(line);
  if (errors.length > 0) throw new UsageError(...formatDiagnostics(errors));
  return objects.map(({ object }) => asDecoded(object));
}
