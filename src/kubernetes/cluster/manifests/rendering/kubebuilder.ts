import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { KUSTOMIZATION_FILES, kustomizationIn } from "./kustomize.ts";

/** The parts of a `config` folder as kubebuilder and the Operator SDK lay it out. */
export interface KubebuilderConfig {
  /** The kustomizations that may install the operator, the most likely first. */
  readonly installations: readonly string[];
  /** The path of the `crd` folder. Null if the project has no such folder. */
  readonly definitions: string | null;
  /** The paths of the sample resources: the folder of their kustomization if there is one, or else each sample file. */
  readonly samples: readonly string[];
}

/**
 * The folders below `config` that may install the operator, most likely first. There are several because in some
 * projects `default` is only a base for the others.
 */
const INSTALLATIONS = ["default", "deployments/default", "overlays/default", "installation", "install", "default/base"];

/**
 * Returns the parts of the kubebuilder project that a path belongs to, or null if it belongs to none.
 *
 * @param name the `config` folder, which stands for `config/default`, or a kustomization below it that installs the
 *   operator
 */
export function kubebuilderConfigAt(name: string | URL): KubebuilderConfig | null {
  const path = resolve(typeof name === "string" ? name : fileURLToPath(name));
  const isKustomization = (folder: string) => kustomizationIn(folder) !== null;
  const isConfig = (folder: string) =>
    isKustomization(join(folder, "manager")) &&
    ["default", "default/base"].some((part) => isKustomization(join(folder, part)));
  const isPart = ["crd", "rbac", "samples", "webhook"].includes(basename(path));
  const config = [path, ...(isKustomization(path) && !isPart ? [dirname(path), dirname(dirname(path))] : [])].find(
    isConfig,
  );
  if (config === undefined) return null;
  const definitions = join(config, "crd");
  const samples = join(config, "samples");
  const rendered = [samples, join(samples, "base")].find(isKustomization);
  return {
    installations: isKustomization(path)
      ? [path]
      : INSTALLATIONS.map((one) => join(config, one)).filter(isKustomization),
    definitions: existsSync(definitions) ? definitions : null,
    samples: rendered !== undefined ? [rendered] : sampleFilesIn(samples),
  };
}

/** The manifests directly in a folder, which need not exist. */
export function sampleFilesIn(folder: string): readonly string[] {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((file) => /\.(ya?ml|json)$/.test(file) && !KUSTOMIZATION_FILES.includes(file))
    .sort()
    .map((file) => join(folder, file));
}
