// Keeps the import paths and export names of earlier releases working. Both the build and a checkout generate the
// compatibility modules from compat.json.
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { checkoutCache } from "./cache.mjs";

const TOP = new URL("../../../../", import.meta.url);
/**
 * The folder, in the cache of a source checkout, for the generated compatibility modules that keep the import paths of
 * earlier releases working.
 */
const GENERATED = "seatrial-released-paths";

/**
 * Maps each import path of an earlier release to the files that now have its exports, each with its export clauses. The
 * file that the path itself was moved to comes first.
 *
 * @type {ReadonlyMap<string, Record<string, string[]>>}
 */
export const RELEASED = new Map(
  Object.entries(JSON.parse(readFileSync(new URL("src/compat/compat.json", TOP), "utf8"))),
);

/** The folders that a release had and that are now renamed, each with its current name. Their files are private. */
const RENAMED_FOLDERS = Object.entries({
  "src/etcd/": "src/real-etcd/",
  "src/raft/etcd/": "src/raft-suites/members/",
  "src/raft/suites/": "src/raft-suites/",
});

/**
 * Returns the path to which a file of an earlier release has moved, or `path` itself if no move is known.
 *
 * @param {string} path
 */
export function currentPathOf(path) {
  const [moved] = Object.keys(RELEASED.get(path) ?? {});
  const renamed = RENAMED_FOLDERS.find(([old]) => path.startsWith(old));
  return moved ?? (renamed === undefined ? path : path.replace(...renamed));
}

/**
 * Returns the source of the compatibility module for an import path of an earlier release.
 *
 * @param {string} path
 * @param {(file: string) => string} specifierOf returns the specifier with which the module imports a file
 * @param {"js" | "d.ts"} language
 */
export function renderReleasedModule(path, specifierOf, language) {
  const lines = Object.entries(RELEASED.get(path) ?? {}).map(([file, clauses]) => {
    const names = clauses.filter((clause) => language === "d.ts" || !clause.startsWith("type "));
    const isOnlyTypes = names.length === 0 && clauses.length > 0;
    return isOnlyTypes ? "export {};\n" : `export { ${names.join(", ")} } from ${JSON.stringify(specifierOf(file))};\n`;
  });
  const registrations = language === "js" ? registrationsOf(path) : [];
  return [...registrations.map((file) => `import ${JSON.stringify(specifierOf(file))};\n`), ...lines].join("");
}

/**
 * Returns the modules that the compatibility module for an earlier release's import path has to import for their side
 * effects. These are the property lists, which declare the state that its properties read
 * (src/engine/checkers/state-format.ts), the sandbox, or the search for Secrets.
 *
 * @param {string} path
 */
function registrationsOf(path) {
  const [top, folder] = path.split("/");
  if (path === "src/host/bundle.ts") return ["src/programs/sandbox/for-runner.ts"];
  if (Object.hasOwn(RELEASED.get(path) ?? {}, "src/kubernetes/cluster/scenario/secrets.ts"))
    return ["src/kubernetes/cluster/scenario/scenario-secrets.ts"];
  if (top !== "properties") return [];
  if (folder === "raft" || folder === "store") return [`properties/${folder}/index.ts`];
  return ["properties/control-plane.ts", "properties/scheduling.ts", "properties/network/index.ts"];
}

/**
 * In a source checkout, returns the URL from which a user's module should import a file of seatrial. This is a
 * generated compatibility module if exports that the file had in an earlier release have moved, or if the file has
 * properties. Otherwise it is `url` itself.
 *
 * @param {string} url
 */
export function withReleasedNames(url) {
  const path = url.startsWith(TOP.href) ? url.slice(TOP.href.length) : "";
  const isUnchanged = Object.entries(RELEASED.get(path) ?? {}).every(
    ([file, clauses]) => file === path && !clauses.some((clause) => clause.includes(" as ")),
  );
  if (isUnchanged && registrationsOf(path).length === 0) return url;
  const today = existsSync(new URL(url)) ? `export * from ${JSON.stringify(url)};\n` : "";
  const generated = new URL(`${pathToFileURL(checkoutCache()).href}/${GENERATED}/${path}.mjs`);
  const draft = new URL(randomUUID(), generated);
  mkdirSync(new URL(".", generated), { recursive: true });
  writeFileSync(draft, today + renderReleasedModule(path, (file) => new URL(file, TOP).href, "js"));
  // Rename the finished file into place, so that other threads never read half of it.
  renameSync(draft, generated);
  return generated.href;
}

/**
 * Whether a module is one of seatrial's own or a generated one. These import the current names, not those of earlier
 * releases.
 *
 * @param {string} url the module's URL
 */
export function isOwnImporter(url) {
  if (url.includes(`/${GENERATED}/`)) return true;
  return url.startsWith(TOP.href) && /^(?:models|properties|src|node_modules)\//.test(url.slice(TOP.href.length));
}
