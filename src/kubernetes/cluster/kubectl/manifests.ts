import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import { formatDiagnostics, readManifests } from "../manifests/index.ts";
import { withoutSecrets } from "../scenario/secrets.ts";
import { inInstallOrder } from "../scenario/user-manifests.ts";
import { kindName, nameOf } from "./resources.ts";
import { CommandError, type CommandStep, type ParsedCommand } from "./types.ts";

/** Returns the objects in the files that `-f` names, and warnings about them. The values of Secrets are removed. */
export function objectsInFiles({ flags, view }: ParsedCommand): {
  readonly objects: readonly KubeObject[];
  readonly warnings: string;
} {
  const paths = flags.all("filename");
  if (paths.length === 0) throw new CommandError("error: must specify -f");
  const files = paths.map((path) => {
    const text = view.file(path);
    if (text === null) throw new CommandError(`error: the path "${path}" does not exist`);
    return { path, text };
  });
  const { objects, warnings, flaws: errors } = readManifests(files);
  if (errors.length > 0) throw new CommandError(formatDiagnostics(errors).join("\n"));
  if (objects.length === 0) throw new CommandError(`error: no objects passed to ${paths.join(", ")}`);
  const namespace = flags.text("namespace");
  const placed = objects.map(({ object }) =>
    namespace === null || !resourceOfKind(object.apiVersion, object.kind).namespaced
      ? object
      : { ...object, metadata: { ...object.metadata, namespace } },
  );
  return {
    objects: inInstallOrder(placed.map(withoutSecrets)),
    warnings: formatDiagnostics(warnings)
      .map((line) => `Warning: ${line}`)
      .join("\n"),
  };
}

/** Returns the step that applies or creates an object, and then prints the result. */
export function applyObjectStep(kind: "apply" | "create", object: KubeObject): CommandStep {
  const resource = resourceOfKind(object.apiVersion, object.kind);
  return {
    command: { kind, objects: [object as unknown as Readonly<Record<string, unknown>>] },
    about: nameOf(resource, object),
    says(before, after) {
      const isSame = before !== null && before.metadata.resourceVersion === after?.metadata.resourceVersion;
      const verb = before === null || kind === "create" ? "created" : isSame ? "unchanged" : "configured";
      return `${kindName(resource)}/${object.metadata.name} ${verb}`;
    },
  };
}
