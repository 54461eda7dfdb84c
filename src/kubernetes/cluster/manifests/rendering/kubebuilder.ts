import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { KUSTOMIZATION_FILES, kustomizationIn } from "./kustomize.ts";

/** The parts of a `config` folder as kubebuilder and the Operator SDK lay it out. */
export interface KubebuilderConfig {
  /** The kustomizations that may install the operator, the most likely first. */
  readonly installations: readonly string[];
  /** Null: the project has no such folder. */
  readonly definitions: string | null;
  /** A kustomization, or else each file. */
  readonly samples: readonly string[];
}

/** In some projects, `default` is only the base of the others. */
const INSTALLATIONS = ["default", "deployments/default", "overlays/default", "installation", "install", "default/base"];

/**
 * The project that a path belongs to, or null.
 *
 * @param name the `config` folder, which stands for `config/default`, or a kustomization with the operator below it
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
  const [definitions, samples] = [join(config, "crd"), join(config, "samples")];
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
