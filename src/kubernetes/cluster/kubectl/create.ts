import type { Container, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { applyObjectStep, objectsInFiles } from "./manifests.ts";
import { selectObject } from "./resources.ts";
import { CommandError, type CommandResult, type ParsedCommand } from "./types.ts";

export function writeFiles(verb: "apply" | "create", given: ParsedCommand): CommandResult {
  const { objects, warnings } = objectsInFiles(given);
  return { kind: "steps", text: warnings, steps: objects.map((object) => applyObjectStep(verb, object)) };
}

/** kubectl create, from files or for the kinds that people create by hand (kubectl pkg/cmd/create). */
export function kubectlCreate(given: ParsedCommand): CommandResult {
  const { words, flags } = given;
  if (words.length === 0 && flags.all("filename").length > 0) return writeFiles("create", given);
  const [type = "", name] = words;
  const make = { deployment, deploy: deployment, namespace, ns: namespace, configmap, cm: configmap }[type];
  if (make === undefined)
    throw new CommandError("error: expected create deployment, namespace or configmap, or create -f FILE");
  if (name === undefined) throw new CommandError("error: exactly one NAME is required, got 0");
  return { kind: "steps", text: "", steps: [applyObjectStep("create", make(given, name))] };
}

const placed = ({ flags }: ParsedCommand, name: string) => ({
  name,
  namespace: flags.text("namespace") ?? "default",
});

function containerOf({ flags }: ParsedCommand, name: string) {
  const image = flags.text("image");
  if (image === null) throw new CommandError('error: required flag(s) "image" not set');
  const containerPort = flags.whole("port");
  return { name, image, ...(containerPort === null ? {} : { ports: [{ containerPort }] }) };
}

function deployment(given: ParsedCommand, name: string): KubeObject {
  const labels = { app: name };
  const image = given.flags.text("image") ?? "";
  const container = containerOf(given, image.split("/").at(-1)!.split(/[:@]/)[0] || name);
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { ...placed(given, name), labels },
    spec: {
      replicas: given.flags.whole("replicas") ?? 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
    },
  } as KubeObject;
}

function namespace(_: ParsedCommand, name: string): KubeObject {
  return { apiVersion: "v1", kind: "Namespace", metadata: { name } };
}

function configmap(given: ParsedCommand, name: string): KubeObject {
  const pairs = given.flags.all("from-literal").map((text) => {
    const at = text.indexOf("=");
    if (at <= 0) throw new CommandError(`error: invalid literal source ${text}, expected key=value`);
    return [text.slice(0, at), text.slice(at + 1)];
  });
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: placed(given, name),
    data: Object.fromEntries(pairs),
  } as KubeObject;
}

/** kubectl run (kubectl pkg/cmd/run). */
export function kubectlRun(given: ParsedCommand): CommandResult {
  const [name] = given.words;
  if (name === undefined) throw new CommandError("error: NAME is required for run");
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...placed(given, name), labels: { run: name } },
    spec: {
      containers: [containerOf(given, name)],
      restartPolicy: given.flags.text("restart") ?? "Always",
    },
  };
  return { kind: "steps", text: "", steps: [applyObjectStep("create", pod as KubeObject)] };
}

/** An object that `kubectl expose` can create a Service for: a workload, a pod, or another Service. */
interface Exposable extends KubeObject {
  readonly spec: {
    readonly selector?: { readonly matchLabels?: object };
    readonly template?: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

/** kubectl expose (kubectl pkg/cmd/expose). */
export function kubectlExpose(given: ParsedCommand): CommandResult {
  const { object } = selectObject<Exposable>(given, given.words);
  const { flags } = given;
  const { name, namespace: place = "default", labels } = object.metadata;
  const template = object.spec.template?.spec.containers[0]?.ports?.[0]?.containerPort;
  const port = flags.whole("port") ?? template ?? null;
  if (port === null) throw new CommandError("error: couldn't find port via --port flag or introspection");
  const selector =
    object.spec.selector?.matchLabels ?? (object.kind === ("Pod" as string) ? labels : object.spec.selector);
  const targetPort = flags.whole("target-port") ?? port;
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: flags.text("name") ?? name, namespace: place },
    spec: {
      type: flags.text("type") ?? "ClusterIP",
      selector,
      ports: [{ port, targetPort, protocol: "TCP" }],
    },
  };
  const step = applyObjectStep("create", service as unknown as KubeObject);
  return { kind: "steps", text: "", steps: [{ ...step, says: () => `service/${service.metadata.name} exposed` }] };
}
