import { mapGet, type RequestId } from "../../../models/kernel/index.ts";
import type { Command, KubectlResponse, KubectlState } from "../../../models/kubectl/types.ts";
import type {
  ControllerRevision,
  Deployment,
  KubeObject,
  Node,
  Pod,
  PodTemplateSpec,
  ReplicaSet,
} from "../../../models/machinery/kinds/index.ts";
import { MIRROR_POD_ANNOTATION, REVISION_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { templateOf } from "../../cluster/desired.ts";
import { controllerOf, keyOf, same, uidOf } from "../../cluster/objects.ts";
import { wrongField } from "./applied.ts";
import { type Exchange, editOf, itemsIn, objectIn, refusalIn } from "./exchanges.ts";

type Of<K extends Command["kind"]> = Extract<Command, { readonly kind: K }>;

/**
 * Checks that a successful kubectl command has made the change that it names, and no other. Other writers may change an
 * object at any time, so a command is checked only against what it has read and sent.
 */
export const commandsTakeEffect: ClusterProperty = {
  id: "workloads/kubectl/commands-take-effect",
  kind: "always",
  components: "cluster",
  summary: "A command of kubectl that succeeds has made the change that it names, and no other.",
  source:
    "kubectl reference: apply, delete, drain, rollout undo, set image, taint; tasks, Declarative Management of Kubernetes Objects Using Configuration Files",
  monitor(context) {
    const running = new Map<RequestId, { readonly command: Command; readonly exchanges: Exchange[] }>();
    return {
      concerns: { changes: [], received: ["apiAnswer"], messages: [], notes: [] },
      onStep(_process, before, { kind }, input) {
        if (kind !== "kubectl" || input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
        const { api, sessions } = before as KubectlState;
        const work = sessions[mapGet(api.calls, input.message.id)?.tag as number]?.work;
        if (!work) return;
        const { id, command, stage, request } = work;
        if (!running.has(id)) running.set(id, { command, exchanges: [] });
        running.get(id)!.exchanges.push({ stage, request, response: input.message.response });
      },
      onReply({ config }, id, response) {
        const run = config.kind === "kubectl" ? running.get(id) : undefined;
        if (run === undefined) return;
        running.delete(id);
        const violation =
          (response as KubectlResponse).kind === "done" ? violationOf(run.command, run.exchanges) : null;
        if (violation !== null) context.violate(`kubectl ${run.command.kind} succeeds, but ${violation}`);
      },
    };
  },
};

function violationOf(command: Command, exchanges: readonly Exchange[]): string | null {
  if (command.kind === "apply" || command.kind === "create") return violationOfObjects(command, exchanges);
  if (command.kind === "delete") return violationOfDeletion(command, exchanges);
  const last = exchanges.at(-1)!;
  if (refusalIn(last) !== null) return `its last request has failed with ${refusalIn(last)}`;
  switch (command.kind) {
    case "cordon":
      return isCordoned(last) === command.unschedulable ? null : `leaves node ${command.node} as it was`;
    case "drain":
      return violationOfDrain(command, exchanges);
    case "get":
      return last.response.kind === "list" && last.response.continue === "" ? null : "has not read the last page";
    case "raw":
      return null;
    case "rolloutUndo":
      return violationOfUndo(command, exchanges);
    case "setImage":
      return violationOfImages(command, exchanges);
    case "taint":
      return violationOfTaints(command, exchanges);
    default:
      return last.request.verb === "get" ? "has written nothing" : null;
  }
}

function violationOfObjects({ kind, objects }: Of<"apply" | "create">, exchanges: readonly Exchange[]): string | null {
  for (const [index, manifest] of objects.entries()) {
    const what = `${manifest.kind} ${manifest.metadata.name}`;
    const own = exchanges.filter(({ stage }) => stage.kind === "object" && stage.index === index);
    if (own.length === 0) return `has skipped ${what}`;
    const refusal = refusalIn(own.at(-1)!);
    // A creation without an answer may have succeeded.
    if (refusal !== null && (kind === "apply" || refusal !== "AlreadyExists"))
      return `${what} has failed with ${refusal}`;
    const { read, result } = editOf(own);
    const field = kind === "apply" && result !== undefined ? wrongField(manifest, read, result) : null;
    if (field !== null) return `gives ${what} the wrong ${field}`;
  }
  return null;
}

function violationOfDeletion({ name, wait }: Of<"delete">, exchanges: readonly Exchange[]): string | null {
  const last = exchanges.at(-1)!;
  const refusal = refusalIn(last);
  if (refusal !== null) return refusal === "NotFound" ? null : `its last request has failed with ${refusal}`;
  const deleted = objectIn(exchanges.findLast(({ request }) => request.verb === "delete"));
  const left = objectIn(last);
  return wait && left !== undefined && uidOf(left) === deleted?.metadata.uid
    ? `has not waited for ${name} to go`
    : null;
}

function isCordoned(exchange: Exchange): boolean {
  return (objectIn(exchange) as Node | undefined)?.spec?.unschedulable === true;
}

function violationOfDrain({ node }: Of<"drain">, exchanges: readonly Exchange[]): string | null {
  const listed = exchanges.findIndex(itemsIn);
  if (!exchanges.slice(0, listed).some(isCordoned)) return `has not cordoned node ${node} first`;
  const pods = (itemsIn(exchanges[listed]) ?? []) as readonly Pod[];
  const mustGo = (pod: Pod) =>
    pod.spec.nodeName === node &&
    controllerOf(pod)?.kind !== "DaemonSet" &&
    pod.metadata.annotations?.[MIRROR_POD_ANNOTATION] === undefined;
  const left = new Set((itemsIn(exchanges.at(-1)) ?? pods).map(uidOf));
  for (const pod of pods) {
    const { name, namespace } = pod.metadata;
    const isEvicted = exchanges.some(
      ({ request }) => request.verb === "create" && request.name === name && request.namespace === namespace,
    );
    if (isEvicted !== mustGo(pod)) return `${isEvicted ? "has evicted" : "has not evicted"} pod ${keyOf(pod)}`;
    if (isEvicted && left.has(uidOf(pod))) return `has not waited for pod ${keyOf(pod)} to go`;
  }
  return null;
}

function violationOfUndo({ resource, toRevision }: Of<"rolloutUndo">, exchanges: readonly Exchange[]): string | null {
  const { read, result } = editOf<Deployment>(exchanges);
  const history = itemsIn(exchanges.findLast(itemsIn)) ?? [];
  const templates = new Map<number, PodTemplateSpec | undefined>();
  for (const one of history.filter((item) => controllerOf(item)?.uid === read?.metadata.uid)) {
    const { revision, data } = one as ControllerRevision;
    const number = resource === "deployments" ? Number(one.metadata.annotations?.[REVISION_ANNOTATION] ?? 0) : revision;
    // Which of two with the same number is the previous one is not defined.
    if (templates.has(number)) return null;
    templates.set(number, ((resource === "deployments" ? one : data) as ReplicaSet | undefined)?.spec?.template);
  }
  const number = toRevision || [...templates.keys()].sort((one, two) => two - one)[1];
  const template = templates.get(number ?? Number.NaN);
  if (template === undefined || result === undefined) return "has found no such revision";
  const { $patch: _, ...wanted } = template as PodTemplateSpec & { readonly $patch?: string };
  const wrong = findMismatch("template", templateOf(wanted), templateOf(result.spec.template));
  return wrong && `has not restored revision ${number}, in ${wrong}`;
}

function violationOfImages({ container, image }: Of<"setImage">, exchanges: readonly Exchange[]): string | null {
  const { read, result } = editOf(exchanges);
  const containersOf = (object: KubeObject | undefined) =>
    (object?.kind === "Pod" ? (object as Pod) : (object as Deployment | undefined)?.spec?.template)?.spec.containers ??
    [];
  const wanted = containersOf(read).map((one) =>
    container === "*" || one.name === container ? { ...one, image } : one,
  );
  return same(wanted, containersOf(result))
    ? null
    : `has not given the image ${image} to just the container ${container}, in ${describeMismatch("containers", wanted, containersOf(result))}`;
}

function violationOfTaints({ node, add, remove }: Of<"taint">, exchanges: readonly Exchange[]): string | null {
  const { read, result } = editOf<Node>(exchanges);
  const others = (read?.spec?.taints ?? []).filter((old) =>
    [...add, ...remove].every(({ key, effect }) => key !== old.key || (effect || old.effect) !== old.effect),
  );
  const wanted = [...others, ...add];
  const taints = result?.spec?.taints ?? [];
  const isRight = wanted.length === taints.length && wanted.every((one) => taints.some((taint) => same(one, taint)));
  return isRight ? null : `leaves node ${node} with the wrong ${describeMismatch("taints", wanted, taints)}`;
}
