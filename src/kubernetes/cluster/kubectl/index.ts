/**
 * The kubectl command line for a simulated cluster. This module does not advance time: it returns steps, which its
 * caller executes.
 */

import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { ownField } from "../../../../models/machinery/meta.ts";
import { nearestName } from "../../../engine/narration/nearest.ts";
import { alignColumns } from "./align.ts";
import * as change from "./change.ts";
import { parseCommandLine, pipeFilter } from "./command-line.ts";
import * as make from "./create.ts";
import { kubectlDescribe } from "./describe/index.ts";
import { type FlagName, KUBECTL_FLAGS, parseFlags } from "./flags.ts";
import { kubectlGet } from "./get.ts";
import * as nodes from "./nodes.ts";
import { parseResourceArgs, resourcesOf, selectObject } from "./resources.ts";
import { kubectlRollout } from "./rollout.ts";
import { CommandError, type CommandResult, type KubectlContext, type ParsedCommand } from "./types.ts";
import { kubectlWait } from "./wait.ts";

export type { CommandResult, CommandStep, KubectlContext, OutputStream } from "./types.ts";

interface Command {
  readonly summary: string;
  readonly example: string;
  readonly flags: readonly FlagName[];
  readonly run: (given: ParsedCommand) => CommandResult;
}

const COMMANDS: Readonly<Record<string, Command>> = {
  get: {
    summary: "Display one or many resources",
    example: "get pods -A -o wide",
    flags: [
      "all-namespaces",
      "label-columns",
      "namespace",
      "no-headers",
      "output",
      "selector",
      "show-labels",
      "sort-by",
      "watch",
    ],
    run: kubectlGet,
  },
  describe: {
    summary: "Show details of a resource",
    example: "describe pod web",
    flags: ["all-namespaces", "namespace", "selector"],
    run: kubectlDescribe,
  },
  apply: {
    summary: "Apply manifests",
    example: "apply -f editor.yaml",
    flags: ["filename", "namespace"],
    run: (given) => make.writeFiles("apply", given),
  },
  create: {
    summary: "Create a resource",
    example: "create deployment web --image=nginx --replicas=3",
    flags: ["filename", "from-literal", "image", "namespace", "port", "replicas"],
    run: make.kubectlCreate,
  },
  run: {
    summary: "Run an image in a pod",
    example: "run test --image=nginx",
    flags: ["image", "namespace", "port", "restart"],
    run: make.kubectlRun,
  },
  expose: {
    summary: "Create a service for a workload",
    example: "expose deployment web --port=80",
    flags: ["name", "namespace", "port", "target-port", "type"],
    run: make.kubectlExpose,
  },
  delete: {
    summary: "Delete resources",
    example: "delete pod web-1",
    flags: ["all", "cascade", "filename", "force", "grace-period", "namespace", "selector", "wait"],
    run: change.kubectlDelete,
  },
  scale: {
    summary: "Set the number of replicas",
    example: "scale deployment web --replicas=5",
    flags: ["namespace", "replicas"],
    run: change.kubectlScale,
  },
  set: {
    summary: "Set the image of containers",
    example: "set image deployment/web nginx=nginx:2",
    flags: ["namespace"],
    run: change.kubectlSet,
  },
  rollout: {
    summary: "Manage a rollout: status, history, restart, undo, pause, resume",
    example: "rollout status deployment/web",
    flags: ["namespace", "to-revision", "watch"],
    run: kubectlRollout,
  },
  drain: {
    summary: "Evict all pods of a node, for maintenance",
    example: "drain node-1 --ignore-daemonsets",
    flags: ["delete-emptydir-data", "force", "grace-period", "ignore-daemonsets", "timeout"],
    run: nodes.kubectlDrain,
  },
  cordon: {
    summary: "Let no new pods on a node",
    example: "cordon node-1",
    flags: [],
    run: (given) => nodes.kubectlCordon("cordon", given),
  },
  uncordon: {
    summary: "Let pods on a node again",
    example: "uncordon node-1",
    flags: [],
    run: (given) => nodes.kubectlCordon("uncordon", given),
  },
  taint: { summary: "Taint a node", example: "taint nodes node-1 a=b:NoExecute", flags: [], run: nodes.kubectlTaint },
  label: {
    summary: "Change labels",
    example: "label node node-1 disk=ssd",
    flags: ["all", "namespace", "overwrite", "selector"],
    run: (given) => change.labelOrAnnotate("label", given),
  },
  annotate: {
    summary: "Change annotations",
    example: "annotate deployment web kubernetes.io/change-cause=v2",
    flags: ["all", "namespace", "overwrite", "selector"],
    run: (given) => change.labelOrAnnotate("annotate", given),
  },
  patch: {
    summary: "Change fields of a resource",
    example: `patch deployment web -p '{"spec":{"replicas":2}}'`,
    flags: ["namespace", "patch", "type"],
    run: change.kubectlPatch,
  },
  wait: {
    summary: "Wait for a condition",
    example: "wait --for=condition=Available deployment/web --timeout=5m",
    flags: ["all", "for", "namespace", "selector", "timeout"],
    run: kubectlWait,
  },
  logs: {
    summary: "Print what a container has written",
    example: "logs web-1",
    flags: ["follow", "namespace"],
    run: logs,
  },
  top: { summary: "Show what nodes or pods use", example: "top nodes", flags: [], run: top },
  "api-resources": { summary: "List all types of resource", example: "api-resources", flags: [], run: apiResources },
  help: { summary: "List all commands", example: "help", flags: [], run: () => ({ kind: "printed", text: HELP() }) },
};

/**
 * Runs a kubectl command line. Returns its output, or the steps or the output stream with which the caller must
 * continue it.
 */
export function runCommandLine(text: string, view: KubectlContext): CommandResult {
  try {
    const { words, piped } = parseCommandLine(text);
    const [name, ...rest] = words;
    if (name === undefined) return { kind: "printed", text: piped === null ? "" : HELP() };
    const command = ownField(COMMANDS, name);
    if (command === undefined) throw new CommandError(`error: unknown command "${name}" for "kubectl"${meant(name)}`);
    const { words: own, flags } = parseFlags(rest, [...command.flags, "help"]);
    if (flags.isOn("help")) return { kind: "printed", text: `${command.summary}\n\n${flagText(name, command)}` };
    const answer = command.run({ words: own, flags, view });
    if (piped === null) return answer;
    const filter = pipeFilter(piped);
    if (answer.kind !== "printed")
      throw new CommandError("error: only the output of a command that ends at once can be filtered");
    return { kind: "printed", text: filter(answer.text) };
  } catch (error) {
    if (error instanceof CommandError) return { kind: "failed", text: error.message };
    throw error;
  }
}

function meant(name: string): string {
  const found = nearestName(name, Object.keys(COMMANDS));
  return found === null ? "\n`help` lists all commands." : `\n\nDid you mean this?\n        ${found}`;
}

function HELP(): string {
  const rows = Object.values(COMMANDS).map(({ summary, example }) => `  ${example}\t${summary}`);
  return alignColumns(["Commands, each with an example:", ...rows], { cellMin: 0, padding: 3 });
}

function flagText(name: string, { example, flags }: Command): string {
  const names = flags.map((flag) => {
    const { letter } = KUBECTL_FLAGS[flag];
    return `  ${letter === undefined ? "    " : `-${letter}, `}--${flag}`;
  });
  const options = names.length === 0 ? [] : [`\nOptions of ${name}:`, ...names];
  return [`Example:\n  kubectl ${example}`, ...options].join("\n");
}

function logs(given: ParsedCommand): CommandResult {
  const words = given.words[0]?.includes("/") ? given.words : ["pod", ...given.words];
  const { object } = selectObject<Pod>(given, words);
  return {
    kind: "printed",
    text: `(${object.metadata.name} has written nothing: the programs in simulated images only start, answer and stop)`,
  };
}

/** `kubectl top` always fails, as in a cluster without a metrics server. */
function top(): CommandResult {
  throw new CommandError("error: Metrics API not available");
}

function apiResources({ view }: ParsedCommand): CommandResult {
  const rows = resourcesOf(view).map(({ plural, shortNames, apiVersion, namespaced, kind }) =>
    [plural, shortNames.join(","), apiVersion, namespaced, kind].join("\t"),
  );
  const head = "NAME\tSHORTNAMES\tAPIVERSION\tNAMESPACED\tKIND";
  return { kind: "printed", text: alignColumns([head, ...rows], { cellMin: 6, padding: 3 }) };
}

// ---- Completion

/** Returns the tab completions for the last word of a command line. */
export function completionsOf(text: string, view: KubectlContext): readonly string[] {
  const words = text
    .trimStart()
    .replace(/^(kubectl|k)\s+/, "")
    .split(/\s+/);
  const last = words.at(-1) ?? "";
  return candidates(words, view)
    .filter((word) => word.startsWith(last) && word !== last)
    .toSorted();
}

function candidates(words: readonly string[], view: KubectlContext): readonly string[] {
  const [name = "", ...rest] = words;
  if (rest.length === 0) return Object.keys(COMMANDS);
  const command = ownField(COMMANDS, name);
  const before = rest.at(-2);
  const last = rest.at(-1) ?? "";
  if (command === undefined) return [];
  if (last.startsWith("-")) return command.flags.map((flag) => `--${flag}${KUBECTL_FLAGS[flag].isSwitch ? "" : "="}`);
  if (before === "-n" || before === "--namespace")
    return view.objects("namespaces").map(({ metadata }) => metadata.name);
  if (before === "-o") return ["json", "name", "wide", "yaml"];
  if (before === "-f" || name === "help") return ["editor.yaml"];
  const own = rest.slice(0, -1).filter((word) => !word.startsWith("-"));
  if (["drain", "cordon", "uncordon"].includes(name)) return namesOf("nodes", view);
  if (name === "logs") return namesOf("pods", view);
  const isNested = name === "rollout" || name === "set";
  if (isNested && own.length === 0)
    return name === "set" ? ["image"] : ["history", "pause", "restart", "resume", "status", "undo"];
  const type = own[isNested ? 1 : 0];
  const [slashed, started] = last.split("/");
  if (started !== undefined) return namesOf(slashed!, view).map((one) => `${slashed}/${one}`);
  return type === undefined ? resourcesOf(view).map(({ plural }) => plural) : namesOf(type, view);
}

function namesOf(type: string, view: KubectlContext): readonly string[] {
  try {
    return parseResourceArgs(view, [type]).flatMap(({ resource }) =>
      view.objects(resource.name).map(({ metadata }) => metadata.name),
    );
  } catch {
    return [];
  }
}
