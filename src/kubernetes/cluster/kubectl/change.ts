import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { parseApiVersion } from "../../../../models/machinery/resources.ts";
import type { ServedResource } from "../http/discovery/resources.ts";
import { parseValue } from "../manifests/documents.ts";
import type { KubectlCommand } from "../system/requests.ts";
import { objectsInFiles } from "./manifests.ts";
import {
  kindName,
  nameOf,
  namespaceFor,
  notFound,
  parseResourceArgs,
  resolveResource,
  selectObjects,
} from "./resources.ts";
import { CommandError, type CommandResult, type CommandStep, type ParsedCommand } from "./types.ts";

/** The object that a kubectl command changes, identified by resource, namespace and name. The object need not exist. */
interface Target {
  readonly resource: ServedResource;
  readonly name: string;
  readonly namespace: string;
}

function targetOf(resource: ServedResource, object: KubeObject): Target {
  return { ...nameOf(resource, object), resource };
}

function targetsOf(given: ParsedCommand, words: readonly string[]): readonly Target[] {
  const picked = parseResourceArgs(given.view, words);
  return picked.flatMap(({ resource, names }) => {
    if (names !== null)
      return names.map((name) => ({ resource, name, namespace: namespaceFor(resource, given.flags) }));
    if (given.flags.text("selector") === null && !given.flags.isOn("all"))
      throw new CommandError("error: resource(s) were provided, but no name was specified");
    return selectObjects(given, { resource, names }).objects.map((object) => targetOf(resource, object));
  });
}

/**
 * Returns the step that runs a command on one object, and then prints a message such as `deployment.apps/web scaled`.
 */
function stepFor(target: Target, command: KubectlCommand, verb: string | CommandStep["says"]): CommandStep {
  const { resource, name } = target;
  const says = typeof verb === "string" ? () => `${kindName(resource)}/${name} ${verb}` : verb;
  return { command, about: fields(target), says };
}

function fields({ resource, name, namespace }: Target) {
  return { resource: resource.name, name, namespace };
}

function steps(all: readonly CommandStep[]): CommandResult {
  return all.length === 0 ? { kind: "printed", text: "No resources found" } : { kind: "steps", text: "", steps: all };
}

export function kubectlDelete(given: ParsedCommand): CommandResult {
  const { words, flags, view } = given;
  const inFile = (object: KubeObject) =>
    targetOf(resolveResource(view, kindName({ kind: object.kind, ...parseApiVersion(object.apiVersion) })), object);
  const targets =
    flags.all("filename").length === 0 ? targetsOf(given, words) : objectsInFiles(given).objects.map(inFile);
  const isForced = flags.isOn("force");
  const gracePeriodSeconds = flags.whole("grace-period") ?? (isForced ? 0 : null);
  if (gracePeriodSeconds === 0 && !isForced)
    throw new CommandError(
      "error: --grace-period=0 needs --force: the object would be deleted without waiting for its programs to end",
    );
  const propagation = cascade(flags.text("cascade"));
  return steps(
    targets.map((target) => {
      const { resource, name, namespace } = target;
      const command: KubectlCommand = {
        kind: "delete",
        ...fields(target),
        ...(propagation === null ? {} : { propagation }),
        ...(gracePeriodSeconds === null ? {} : { gracePeriodSeconds }),
        wait: flags.isOn("wait", !isForced),
      };
      const where = resource.namespaced ? ` from ${namespace} namespace` : "";
      // kubectl would report a missing object; that of the models takes it as deleted.
      return stepFor(target, command, (before) =>
        before === null
          ? notFound(resource, name)
          : `${kindName(resource)} "${name}" ${isForced ? "force " : ""}deleted${where}`,
      );
    }),
  );
}

function cascade(text: string | null): "Orphan" | "Background" | "Foreground" | null {
  if (text === null) return null;
  const found = (["Orphan", "Background", "Foreground"] as const).find((one) => one.toLowerCase() === text);
  if (found === undefined)
    throw new CommandError(`error: invalid cascade value (${text}). Must be "background", "foreground", or "orphan"`);
  return found;
}

export function kubectlScale(given: ParsedCommand): CommandResult {
  const replicas = given.flags.whole("replicas");
  if (replicas === null || replicas < 0)
    throw new CommandError(
      "error: The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0",
    );
  return steps(
    targetsOf(given, given.words).map((target) =>
      stepFor(target, { kind: "scale", ...fields(target), replicas }, "scaled"),
    ),
  );
}

/**
 * Implements `kubectl set image`, as in `kubectl set image deployment/web main=app:v2`. Other `set` subcommands are
 * rejected.
 */
export function kubectlSet(given: ParsedCommand): CommandResult {
  const [what, ...words] = given.words;
  if (what !== "image") throw new CommandError("error: expected set image TYPE/NAME CONTAINER=IMAGE");
  const images = words.filter((word) => word.includes("="));
  const targets = targetsOf(
    given,
    words.filter((word) => !word.includes("=")),
  );
  if (images.length === 0) throw new CommandError("error: at least one image update is required");
  return steps(
    targets.flatMap((target) =>
      images.map((text) => {
        const at = text.indexOf("=");
        const container = text.slice(0, at);
        const image = text.slice(at + 1);
        return stepFor(target, { kind: "setImage", ...fields(target), container, image }, (before, after) =>
          before !== null && before.metadata.generation === after?.metadata.generation
            ? ""
            : `${kindName(target.resource)}/${target.name} image updated`,
        );
      }),
    ),
  );
}

/** kubectl label and kubectl annotate: `key=value` sets, `key-` removes. */
export function labelOrAnnotate(kind: "label" | "annotate", given: ParsedCommand): CommandResult {
  const isChange = (word: string) => /^[^=]+=/.test(word) || /^[^=]+-$/.test(word);
  const first = given.words.findIndex((word, i) => i > (given.words[0]?.includes("/") ? 0 : 1) - 1 && isChange(word));
  const changes = first < 0 ? [] : given.words.slice(first);
  if (changes.length === 0) throw new CommandError(`error: at least one ${kind} update is required`);
  const values = Object.fromEntries(
    changes.map((word) => {
      const at = word.indexOf("=");
      return at < 0 ? [word.slice(0, -1), null] : [word.slice(0, at), word.slice(at + 1)];
    }),
  );
  const field = kind === "label" ? "labels" : "annotations";
  const verb = kind === "label" ? "labeled" : "annotated";
  const targets = targetsOf(given, given.words.slice(0, first));
  for (const { resource, name, namespace } of given.flags.isOn("overwrite") ? [] : targets) {
    const { metadata } =
      given.view
        .objects(resource.name)
        .find((one) => one.metadata.name === name && (one.metadata.namespace ?? "") === namespace) ?? {};
    for (const [key, value] of Object.entries(values)) {
      const known = metadata?.[field]?.[key];
      if (value !== null && known !== undefined && known !== value)
        throw new CommandError(`error: '${key}' already has a value (${known}), and --overwrite is false`);
    }
  }
  const isRemoval = Object.values(values).every((value) => value === null);
  return steps(
    targets.map((target) =>
      stepFor(target, { kind, ...fields(target), values }, kind === "label" && isRemoval ? "unlabeled" : verb),
    ),
  );
}

export function kubectlPatch(given: ParsedCommand): CommandResult {
  const { flags } = given;
  const type = flags.text("type") ?? "strategic";
  if (type !== "merge" && type !== "strategic")
    throw new CommandError(`error: --type must be one of [merge strategic], not "${type}"`);
  const content = parsePatch(flags.text("patch"));
  return steps(
    targetsOf(given, given.words).map((target) =>
      stepFor(target, { kind: "patch", ...fields(target), type, patch: content }, (before, after) => {
        const isSame = before?.metadata.resourceVersion === after?.metadata.resourceVersion;
        return `${kindName(target.resource)}/${target.name} patched${isSame ? " (no change)" : ""}`;
      }),
    ),
  );
}

function parsePatch(text: string | null): Readonly<Record<string, unknown>> {
  if (text === null) throw new CommandError("error: must specify --patch or -p containing the contents of the patch");
  try {
    const content = parseValue(text);
    if (isObject(content)) return content;
  } catch {
    // The message is the same.
  }
  throw new CommandError(`error: unable to parse "${text}": expected an object in JSON or YAML`);
}
