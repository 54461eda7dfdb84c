import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { describeFlaws, readManifests } from "../manifests/index.ts";
import { withoutSecrets } from "../scenario/secrets.ts";
import { inOrderOfKinds } from "../scenario/user-manifests.ts";
import { FLAG } from "./flags.ts";
import { kindName, nameOf } from "./resources.ts";
import { CommandError, type Given, type Step } from "./types.ts";

/** The objects in the files that `-f` names, and warnings about them. Secrets lose their values. */
export function objectsInFiles({ flags, view }: Given): {
  readonly objects: readonly KubeObject[];
  readonly warnings: string;
} {
  const paths = flags.all(FLAG.filename);
  if (paths.length === 0) throw new CommandError("error: must specify -f");
  const files = paths.map((path) => {
    const text = view.file(path);
    if (text === null) throw new CommandError(`error: the path "${path}" does not exist`);
    return { path, text };
  });
  const { objects, warnings, flaws } = readManifests(files);
  if (flaws.length > 0) throw new CommandError(describeFlaws(flaws).join("\n"));
  if (objects.length === 0) throw new CommandError(`error: no objects passed to ${paths.join(", ")}`);
  const namespace = flags.text(FLAG.namespace);
  const placed = objects.map(({ object }) =>
    namespace === null || !resourceOfKind(object.apiVersion, object.kind).namespaced
      ? object
      : { ...object, metadata: { ...object.metadata, namespace } },
  );
  return {
    objects: inOrderOfKinds(placed.map(withoutSecrets) as never) as unknown as readonly KubeObject[],
    warnings: describeFlaws(warnings)
      .map((line) => `Warning: ${line}`)
      .join("\n"),
  };
}

/** Applies or creates an object, and says what became of it. */
export function written(kind: "apply" | "create", object: KubeObject): Step {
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
