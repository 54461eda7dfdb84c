import type { Node, Pod, Taint } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, keyOf } from "../../../../models/machinery/meta.ts";
import { isPodTerminal } from "../../../../models/machinery/pods.ts";
import { notFound, resolveResource } from "./resources.ts";
import { CommandError, type CommandResult, type CommandStep, type ParsedCommand } from "./types.ts";

function nodeMeant({ words, view }: ParsedCommand): Node {
  const [word] = words;
  if (word === undefined) throw new CommandError("error: expected the name of a node");
  const name = word.replace(/^(nodes?|no)\//, "");
  const node = view.objects<Node>("nodes").find(({ metadata }) => metadata.name === name);
  if (node === undefined) throw new CommandError(notFound(resolveResource(view, "nodes"), name));
  return node;
}

const aboutNode = (name: string) => ({ resource: "nodes", namespace: "", name });

export function kubectlCordon(kind: "cordon" | "uncordon", given: ParsedCommand): CommandResult {
  const { metadata, spec } = nodeMeant(given);
  const isDone = (spec?.unschedulable ?? false) === (kind === "cordon");
  if (isDone) return { kind: "printed", text: `node/${metadata.name} already ${kind}ed` };
  return { kind: "steps", text: "", steps: [cordonStep(kind, metadata.name)] };
}

function cordonStep(kind: "cordon" | "uncordon", node: string): CommandStep {
  return { command: { kind, node }, about: aboutNode(node), says: () => `node/${node} ${kind}ed` };
}

/**
 * Implements `kubectl drain`, which refuses to evict pods that would be lost unless a flag allows it (kubectl
 * pkg/drain/filters.go).
 */
export function kubectlDrain(given: ParsedCommand): CommandResult {
  const { flags, view } = given;
  const { metadata } = nodeMeant(given);
  const node = metadata.name;
  const pods = view.objects<Pod>("pods").filter((pod) => pod.spec.nodeName === node);
  const ofDaemons = pods.filter((pod) => controllerOf(pod)?.kind === "DaemonSet");
  const others = pods.filter((pod) => !ofDaemons.includes(pod));
  const isTemporary = ({ spec }: Pod) => (spec.volumes ?? []).some((volume) => "emptyDir" in volume);
  const refusals = [
    ["ignore-daemonsets", ofDaemons, "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)"],
    [
      "delete-emptydir-data",
      others.filter((pod) => isTemporary(pod) && !isPodTerminal(pod)),
      "Pods with local storage (use --delete-emptydir-data to override)",
    ],
    [
      "force",
      others.filter((pod) => controllerOf(pod) === null && !isPodTerminal(pod)),
      "Pods that declare no controller (use --force to override)",
    ],
  ] as const;
  const refused = refusals.flatMap(([flag, found, why]) =>
    flags.isOn(flag) || found.length === 0 ? [] : [`cannot delete ${why}: ${found.map(keyOf).join(", ")}`],
  );
  if (refused.length > 0) {
    const reason = refused.length === 1 ? refused[0] : `[${refused.join(", ")}]`;
    const text = `node/${node} cordoned\nerror: unable to drain node "${node}" due to error: ${reason}, continuing command...`;
    return { kind: "steps", text: "", steps: [{ ...cordonStep("cordon", node), says: () => text }] };
  }
  const timeoutMs = Math.ceil(1000 * (flags.seconds("timeout") ?? 0));
  const gracePeriodSeconds = flags.whole("grace-period") ?? -1;
  const evicted = others.map((pod) => `evicting pod ${keyOf(pod)}`);
  const step: CommandStep = {
    command: { kind: "drain", node, gracePeriodSeconds, timeoutMs },
    about: aboutNode(node),
    says: () => `node/${node} drained`,
  };
  return { kind: "steps", text: [`node/${node} cordoned`, ...evicted].join("\n"), steps: [step] };
}

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** kubectl taint nodes NAME key=value:Effect, or key:Effect- to remove it. */
export function kubectlTaint(given: ParsedCommand): CommandResult {
  const [type = "", name, text = ""] = given.words;
  if (!/^no(des?)?$/.test(type)) throw new CommandError("error: expected taint nodes NAME KEY=VALUE:EFFECT");
  const { metadata } = nodeMeant({ ...given, words: name === undefined ? [] : [name] });
  const [, key, value = "", effect, minus] = /^([^=:]+)(?:=([^:]*))?:(\w+)(-?)$/.exec(text) ?? [];
  const known = EFFECTS.find((one): one is Taint["effect"] => one === effect);
  if (key === undefined || known === undefined)
    throw new CommandError(
      `error: invalid taint spec: ${text}, expected KEY=VALUE:EFFECT with one of ${EFFECTS.join(", ")}`,
    );
  const remove = minus === "-";
  const node = metadata.name;
  const step: CommandStep = {
    command: { kind: "taint", node, key, value, effect: known, remove },
    about: aboutNode(node),
    says: () => `node/${node} ${remove ? "untainted" : "tainted"}`,
  };
  return { kind: "steps", text: "", steps: [step] };
}
