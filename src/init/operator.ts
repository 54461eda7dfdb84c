// A first simulation of an operator in Go.
import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { kubebuilderConfigAt } from "../kubernetes/cluster/manifests/rendering/kubebuilder.ts";
import { UsageError } from "../runner/loader/usage-error.ts";
import { findOperatorManifests } from "./operator-manifests.ts";
import { Project } from "./project.ts";
import { comment, indent, quote, urlFrom } from "./text.ts";

/**
 * Matches the usual folder names of an operator's main package. These are preferred, because agents and sidecars also
 * start controller managers.
 */
const USUAL_MAIN = /^(\.|cmd)$|(manager|controller|operator)$/;

export interface DetectedOperator {
  readonly name: string;
  /** The folder of the main package, relative to the project. */
  readonly program: string;
  /** The other main packages that start a controller manager. */
  readonly others: readonly string[];
  /** The paths of the operator's manifests, relative to the project. Empty if none were found. */
  readonly manifests: readonly string[];
  readonly hasSamples: boolean;
  /** Whether the operator runs commands in containers. */
  readonly usesExec: boolean;
}

/**
 * Detects the Kubernetes operator in a project. Returns null if the project is not a Go module with a Kubernetes
 * client.
 *
 * @param given the main package, or one of its files. Defaults to the first main package that starts a controller
 *   manager
 */
export function detectOperator(root: string, given?: string): DetectedOperator | null {
  if (!existsSync(join(root, "go.mod")) || /\.[cm]?[jt]s$/.test(given ?? "")) return null;
  const config = kubebuilderConfigAt(join(root, "config"));
  const project = new Project(root, {});
  // Beside a package.json, the Go module may be only a tool of the project.
  const client = project.has("package.json") ? "sigs.k8s.io/controller-runtime" : "k8s.io/client-go";
  if (config === null && !project.text("go.mod").includes(client)) return null;
  const sources = project.files
    .filter((file) => file.endsWith(".go") && !/_test\.go$|^hack\/|(^|\/)(vendor|testdata)\//.test(file))
    .map((file) => ({ folder: dirname(file), text: project.text(file) }));
  const foldersWith = (pattern: RegExp) => [
    ...new Set(sources.filter(({ text }) => pattern.test(text)).map(({ folder }) => folder)),
  ];
  const mains = foldersWith(/^package main\b/m);
  const starting = foldersWith(/\b(NewManager|manager\.New)\(/)
    .filter((folder) => mains.includes(folder))
    .sort((a, b) => Number(USUAL_MAIN.test(b)) - Number(USUAL_MAIN.test(a)));
  const named = given && (relative(root, resolve(root, given.endsWith(".go") ? dirname(given) : given)) || ".");
  const [program, ...others] = named
    ? mains.filter((folder) => folder === named)
    : starting.length > 0
      ? starting
      : mains;
  if (program === undefined)
    throw new UsageError(
      named ? `${given}: is no main package of this project` : "This project has no main package.",
      ...mains.map((folder) => `  npx seatrial init ${folder}`),
    );
  const name = /^projectName: *["']?([\w.-]+)/m.exec(project.text("PROJECT"))?.[1] ?? basename(resolve(root));
  const usesExec = foldersWith(/"k8s\.io\/client-go\/tools\/remotecommand"/).length > 0;
  const { installation, samples } =
    config === null ? findOperatorManifests(project) : { installation: ["config"], samples: [] };
  const hasSamples = (config?.samples ?? samples).length > 0;
  return { name, program, others, manifests: [...installation, ...samples], hasSamples, usesExec };
}

/**
 * Returns the source code of a first simulation for an operator.
 *
 * @param file the path to which the simulation will be written, in the project's own folder
 */
export function renderOperatorSimulation(
  { name, program, manifests, hasSamples, usesExec }: DetectedOperator,
  file: string,
): string {
  const urls = manifests.map((path) => urlFrom(file, path));
  const options = [
    `program: ${urlFrom(file, program)},`,
    ...(urls.length === 1
      ? [`cluster: { manifests: ${urls[0]} },`]
      : ["cluster: {", ...indent(["manifests: [", ...indent(urls.map((url) => `${url},`)), "],"]), "},"]),
    "// Injects a fault at each write, and checks the built-in properties beside any `properties` that you add.",
    'campaign: "faultPoints",',
    hasSamples
      ? "// Users create, edit and delete the samples among the manifests. Or list what they do:"
      : "// No sample of a custom resource was found. List what users do:",
    '// resources: { resize: [{ create: OBJECT }, { edit: "NAME", patch: { spec: { replicas: 3 } } }] },',
    "// Containers run no code. A run names each call to one that has no answer here.",
    ...(usesExec
      ? [
          "// Every command succeeds without output. Give the output that the operator reads.",
          'exec: ({ command }) => "",',
        ]
      : []),
    "// ports: { 8080: ({ path }) => ({ status: 200, body: {} }) },",
  ];
  const lines = [
    'import { simulate } from "seatrial";',
    "",
    comment(`npx seatrial run ${file}`),
    `simulate(${quote(name)}, {`,
    ...indent(options),
    "});",
  ];
  return `${lines.join("\n")}\n`;
}
