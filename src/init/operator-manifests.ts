// The manifests of an operator that kubebuilder has not laid out.
import { basename, dirname, join, relative } from "node:path";
import { KUSTOMIZATION_FILES } from "../kubernetes/cluster/manifests/rendering/kustomize.ts";
import { Project } from "./project.ts";

/** The manifests of an operator project. Paths are relative to the project. */
export interface OperatorManifests {
  /**
   * The manifests that install the operator: files, or the folder of a kustomization or chart. Empty if none were
   * found.
   */
  readonly installation: readonly string[];
  /** Sample manifests of the operator's custom resources: the shortest file for each kind. */
  readonly samples: readonly string[];
}

interface Manifest {
  readonly path: string;
  readonly text: string;
  readonly kinds: readonly string[];
}

const DEFINITION = "CustomResourceDefinition";
const OF_TESTS = /(^|[/_-])(e2e|tests?)\//;
/** Matches a sample whose `spec` is still empty, as kubebuilder generated it. */
const EMPTY_SPEC = /\nspec:(\s*#.*(\n|$))*\s*$/;

export function findOperatorManifests(project: Project): OperatorManifests {
  const manifests = [...project.files, ...examplesOf(project)]
    .filter((path) => /\.ya?ml$/.test(path) && !/(^|\/)(vendor|hack|testdata)\//.test(path))
    .map((path): Manifest => {
      const text = project.text(path);
      return { path, text, kinds: Array.from(text.matchAll(/^kind: *["']?(\w+)/gm), ([, kind]) => kind!) };
    });
  const within = (place: string) => manifests.filter(({ path }) => !relative(place, path).startsWith(".."));
  const foldersOf = (some: readonly Manifest[]) => some.map(({ path }) => dirname(path)).filter((one) => one !== ".");
  const named = (names: readonly string[]) => manifests.filter(({ path }) => names.includes(basename(path)));
  const deployments = manifests.filter(({ kinds, text }) => kinds.includes("Deployment") && !text.includes("{{"));
  const place = [
    ...foldersOf(named(KUSTOMIZATION_FILES)),
    ...deployments.map(({ path }) => path),
    ...foldersOf(named(["Chart.yaml"])),
    ...foldersOf(deployments),
  ].find((one) => [DEFINITION, "Deployment"].every((kind) => within(one).some(({ kinds }) => kinds.includes(kind))));
  if (place === undefined) return { installation: [], samples: [] };
  const installed = within(place);
  const defined = installed
    .filter(({ kinds }) => kinds.includes(DEFINITION))
    .flatMap(({ text }) => Array.from(text.matchAll(/^ {4}kind: (\w+)$/gm), ([, kind]) => kind!));
  const candidates = manifests
    .filter((one) => one.kinds.length === 1 && !installed.includes(one) && !/\{\{|\$\{/.test(one.text))
    .filter(({ kinds }) => defined.includes(kinds[0]!))
    .sort((a, b) => a.text.length - b.text.length);
  const forUsers = candidates.filter(({ path, text }) => !OF_TESTS.test(path) && !EMPTY_SPEC.test(text));
  return { installation: [place], samples: samplesAmong(forUsers.length > 0 ? forUsers : candidates) };
}

/**
 * Picks one sample file for each kind. Samples refer to each other by name, so all are taken from the one folder that
 * has the most kinds.
 */
function samplesAmong(candidates: readonly Manifest[]): readonly string[] {
  const choices = [...new Set(candidates.map(({ path }) => dirname(path)))].map((folder) => {
    const own = candidates.filter(({ path }) => dirname(path) === folder);
    return own.filter((one) => one === own.find(({ kinds }) => kinds[0] === one.kinds[0])).map(({ path }) => path);
  });
  return choices.sort((a, b) => b.length - a.length)[0] ?? [];
}

/** Returns the files in the project's `examples` folder, which `Project.files` leaves out. */
function examplesOf({ root }: Project): readonly string[] {
  try {
    return new Project(join(root, "examples"), {}).files.map((path) => join("examples", path));
  } catch {
    return [];
  }
}
