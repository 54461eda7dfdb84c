/** Creates the Go module from which the real components are built. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { namesIn, PROJECT_ROOT, readSource } from "../../../os/own-files.ts";
import { folderFor } from "../../../programs/sandbox/go/build/cache.ts";
import { BuildRefusal } from "../../../programs/sandbox/go/build/index.ts";
import { fetchDependencies, fetchModule } from "../../../programs/sandbox/go/modules.ts";

/** The release of Kubernetes that the models follow. */
export const PINNED_RELEASE = "1.36.3";

const KUBERNETES = "k8s.io/kubernetes";
const SOURCES = join(PROJECT_ROOT, "src/kubernetes/real/go");
const SUFFIX = ".txt";

/** Returns our Go sources in a folder of `../go`, by the names of their files. */
export function goSourcesIn(folder: string): ReadonlyMap<string, string> {
  const names = namesIn(join(SOURCES, folder)).filter((name) => name.endsWith(SUFFIX));
  return new Map(names.map((name) => [name.slice(0, -SUFFIX.length), readSource(join(SOURCES, folder, name))]));
}

/**
 * Returns a folder with Kubernetes' source: the user's checkout, or else the pinned release, which Go downloads.
 *
 * @throws BuildRefusal if the folder is not a checkout of Kubernetes, or the download fails
 */
export function kubernetesSource(checkout: string | undefined): string {
  if (checkout === undefined) return fetchModule(KUBERNETES, `v${PINNED_RELEASE}`, `Kubernetes ${PINNED_RELEASE}`);
  const file = join(checkout, "go.mod");
  if (!existsSync(file) || /^module\s+(\S+)/m.exec(readFileSync(file, "utf8"))?.[1] !== KUBERNETES)
    throw new BuildRefusal(checkout, `expected a checkout of Kubernetes, with the go.mod of ${KUBERNETES}`);
  return resolve(checkout);
}

/**
 * Returns the folder of a main package in a cached Go module that takes Kubernetes from `source`.
 *
 * @param main the folder of the main package in `../go`
 */
export function mainPackageFor(source: string, main: string): string {
  const files = ["link", "bridge", main].flatMap((folder) =>
    [...goSourcesIn(folder)].map(([name, text]) => [join(folder, name), text] as const),
  );
  const theirs = readFileSync(join(source, "go.mod"), "utf8");
  const own = moduleFile(source, theirs);
  const folder = folderFor([own, theirs, ...files.flat()], (draft) => {
    for (const [path, text] of [...files, ["go.mod", own]]) {
      mkdirSync(dirname(join(draft, path!)), { recursive: true });
      writeFileSync(join(draft, path!), text!);
    }
    if (existsSync(join(source, "go.sum"))) writeFileSync(join(draft, "go.sum"), readFileSync(join(source, "go.sum")));
    fetchDependencies(draft, "Kubernetes");
  });
  return join(folder, main);
}

/**
 * Returns our go.mod. Kubernetes takes modules such as k8s.io/api from its folder `staging`, which a checkout has, and
 * the published module lacks.
 */
function moduleFile(source: string, theirs: string): string {
  const staged = [...theirs.matchAll(/(\S+) => \.\/(staging\/\S+)/g)].map(([, name, path]) => {
    const folder = join(source, path!);
    const published = `${name} v${PINNED_RELEASE.replace(/^1/, "0")}`;
    return `replace ${name} => ${existsSync(join(folder, "go.mod")) ? JSON.stringify(folder) : published}`;
  });
  return [
    "module seatrial",
    /^go \S+/m.exec(theirs)?.[0] ?? "",
    `require ${KUBERNETES} v${PINNED_RELEASE}`,
    `replace ${KUBERNETES} => ${JSON.stringify(source)}`,
    ...staged,
    "",
  ].join("\n");
}
