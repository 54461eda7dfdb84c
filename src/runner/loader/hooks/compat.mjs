// The paths and names of earlier releases. The build and a checkout generate their modules from compat.json.
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";

const TOP = new URL("../../../../", import.meta.url);

/**
 * For each released path: the files that have its exports today, each with its export clauses. The file that the path
 * itself has become stands first.
 *
 * @type {ReadonlyMap<string, Record<string, string[]>>}
 */
export const RELEASED = new Map(Object.entries(JSON.parse(readFileSync(new URL("compat.json", TOP), "utf8"))));

/**
 * The source of the module at a released path.
 *
 * @param {string} path
 * @param {(file: string) => string} specifierOf how the module imports a file
 * @param {"js" | "d.ts"} language
 */
export function renderReleasedModule(path, specifierOf, language) {
  const lines = Object.entries(RELEASED.get(path) ?? {}).map(([file, clauses]) => {
    const names = clauses.filter((clause) => language === "d.ts" || !clause.startsWith("type "));
    const isOnlyTypes = names.length === 0 && clauses.length > 0;
    return isOnlyTypes ? "export {};\n" : `export { ${names.join(", ")} } from ${JSON.stringify(specifierOf(file))};\n`;
  });
  const lists = language === "js" ? propertyListsOf(path) : [];
  return [...lists.map((file) => `import ${JSON.stringify(specifierOf(file))};\n`), ...lines].join("");
}

/**
 * The lists that declare which state the properties of a file read (src/engine/checkers/state-format.ts).
 *
 * @param {string} path
 */
function propertyListsOf(path) {
  const [top, folder] = path.split("/");
  if (top !== "properties") return [];
  if (folder === "raft" || folder === "store") return [`properties/${folder}/index.ts`];
  return ["properties/control-plane.ts", "properties/scheduling.ts", "properties/network/index.ts"];
}

/**
 * In a checkout: the URL from which a user's module gets a file of seatrial. If the released names of that path have
 * moved, or it has properties, it is a generated module.
 *
 * @param {string} url
 */
export function withReleasedNames(url) {
  const path = url.startsWith(TOP.href) ? url.slice(TOP.href.length) : "";
  const isUnchanged = Object.entries(RELEASED.get(path) ?? {}).every(
    ([file, clauses]) => file === path && !clauses.some((clause) => clause.includes(" as ")),
  );
  if (isUnchanged && propertyListsOf(path).length === 0) return url;
  const today = existsSync(new URL(url)) ? `export * from ${JSON.stringify(url)};\n` : "";
  const generated = new URL(`node_modules/.cache/seatrial/compat/${path}.mjs`, TOP);
  const draft = new URL(randomUUID(), generated);
  mkdirSync(new URL(".", generated), { recursive: true });
  writeFileSync(draft, today + renderReleasedModule(path, (file) => new URL(file, TOP).href, "js"));
  // Other threads must never read half a file.
  renameSync(draft, generated);
  return generated.href;
}

/** @param {string} url of a module. seatrial's own modules and the generated ones import today's names. */
export function isOwnImporter(url) {
  return url.startsWith(TOP.href) && /^(?:models|properties|src|node_modules)\//.test(url.slice(TOP.href.length));
}
