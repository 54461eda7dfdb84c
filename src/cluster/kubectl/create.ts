import type { Container, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { FLAG } from "./flags.ts";
import { objectsInFiles, written } from "./manifests.ts";
import { objectMeant } from "./resources.ts";
import { type Answer, CommandError, type Given } from "./types.ts";

export const APPLY_FLAGS = [FLAG.filename, FLAG.namespace];
export const CREATE_FLAGS = [FLAG.filename, FLAG.fromLiteral, FLAG.image, FLAG.namespace, FLAG.port, FLAG.replicas];
export const RUN_FLAGS = [FLAG.image, FLAG.namespace, FLAG.port, FLAG.restart];
export const EXPOSE_FLAGS = [FLAG.name, FLAG.namespace, FLAG.port, FLAG.targetPort, FLAG.type];

export function apply(given: Given): Answer {
  const { objects, warnings } = objectsInFiles(given);
  return { kind: "steps", text: warnings, steps: objects.map((object) => written("apply", object)) };
}

/** kubectl create, from files or for the kinds that people create by hand (kubectl pkg/cmd/create). */
export function create(given: Given): Answer {
  const { words, flags } = given;
  if (words.length === 0 && flags.all(FLAG.filename).length > 0) {
    const { objects, warnings } = objectsInFiles(given);
    return { kind: "steps", text: warnings, steps: objects.map((object) => written("create", object)) };
  }
  const [type = "", name] = words;
  const make = { deployment, deploy: deployment, namespace, ns: namespace, configmap, cm: configmap }[type];
  if (make === undefined)
    throw new CommandError("error: expected create deployment, namespace or configmap, or create -f FILE");
  if (name === undefined) throw new CommandError("error: exactly one NAME is required, got 0");
  return { kind: "steps", text: "", steps: [written("create", make(given, name))] };
}

const placed = ({ flags }: Given, name: string) => ({ name, namespace: flags.text(FLAG.namespace) ?? "default" });

function containerOf({ flags }: Given, name: string) {
  const image = flags.text(FLAG.image);
  if (image === null) throw new CommandError('error: required flag(s) "image" not set');
  const containerPort = flags.whole(FLAG.port);
  return { name, image, ...(containerPort === null ? {} : { ports: [{ containerPort }] }) };
}

function deployment(given: Given, name: string): KubeObject {
  const labels = { app: name };
  const image = given.flags.text(FLAG.image) ?? "";
  const container = containerOf(given, image.split("/").at(-1)!.split(/[:@]/)[0] || name);
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { ...placed(given, name), labels },
    spec: {
      replicas: given.flags.whole(FLAG.replicas) ?? 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
    },
  } as KubeObject;
}

function namespace(_: Given, name: string): KubeObject {
  return { apiVersion: "v1", kind: "Namespace", metadata: { name } };
}

function configmap(given: Given, name: string): KubeObject {
  const pairs = given.flags.all(FLAG.fromLiteral).map((text) => {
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
export function run(given: Given): Answer {
  const [name] = given.words;
  if (name === undefined) throw new CommandError("error: NAME is required for run");
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...placed(given, name), labels: { run: name } },
    spec: { containers: [containerOf(given, name)], restartPolicy: given.flags.text(FLAG.restart) ?? "Always" },
  };
  return { kind: "steps", text: "", steps: [written("create", pod as KubeObject)] };
}

/** What can stand behind a service: a workload, a pod, or another service. */
interface Exposable extends KubeObject {
  readonly spec: {
    readonly selector?: { readonly matchLabels?: object };
    readonly template?: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

/** kubectl expose (kubectl pkg/cmd/expose). */
export function expose(given: Given): Answer {
  const { object } = objectMeant<Exposable>(given, given.words);
  const { flags } = given;
  const { name, namespace: place = "default", labels } = object.metadata;
  const template = object.spec.template?.spec.containers[0]?.ports?.[0]?.containerPort;
  const port = flags.whole(FLAG.port) ?? template ?? null;
  if (port === null) throw new CommandError("error: couldn't find port via --port flag or introspection");
  const selector =
    object.spec.selector?.matchLabels ?? (object.kind === ("Pod" as string) ? labels : object.spec.selector);
  const targetPort = flags.whole(FLAG.targetPort) ?? port;
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: flags.text(FLAG.name) ?? name, namespace: place },
    spec: { type: flags.text(FLAG.type) ?? "ClusterIP", selector, ports: [{ port, targetPort, protocol: "TCP" }] },
  };
  const step = written("create", service as unknown as KubeObject);
  return { kind: "steps", text: "", steps: [{ ...step, says: () => `service/${service.metadata.name} exposed` }] };
}
