// Module hooks that load a suite a second time with edits in its models. They run in a thread of their own.
//
// `suite.ts?edits=3` is the suite in edition 3. An edition has its own copies of the edited files and of all files that
// import them, directly or not. Their URLs end with `?edits=3`. All other modules are shared with the original suite.

/** For each file that was loaded without edits, the files that import it. */
const importers = new Map();
/**
 * By number of the edition: the edited sources, the files to load again, and the edited files that nothing has loaded
 * yet.
 */
const editions = new Map();

/** The top of seatrial's modules, which may itself be in a folder node_modules. */
const TOP = new URL("../../../../", import.meta.url).href;

/** @param {{ port: import("node:worker_threads").MessagePort }} data */
export function initialize({ port }) {
  port.on("message", ({ question, edition, sources }) => {
    if (question === "prepare") prepare(edition, sources);
    port.postMessage([...editions.get(edition).unused]);
  });
  port.unref();
}

/** @type {(edition: string, sources: Record<string, string>) => void} */
function prepare(edition, sources) {
  const reloaded = new Set(Object.keys(sources));
  // The loop also visits the files that it adds.
  for (const url of reloaded) for (const importer of importers.get(url) ?? []) reloaded.add(importer);
  editions.set(edition, { sources, reloaded, unused: new Set(Object.keys(sources)) });
}

/** @type {import("node:module").ResolveHook} */
export async function resolve(specifier, context, nextResolve) {
  const resolved = await nextResolve(specifier, context);
  if (!resolved.url.startsWith("file:") || isOfPackage(resolved.url)) return resolved;
  const url = withoutQuery(resolved.url);
  const edition = editionOf(specifier) ?? editionOf(context.parentURL);
  if (edition === undefined) {
    if (!importers.has(url)) importers.set(url, new Set());
    if (context.parentURL !== undefined) importers.get(url).add(withoutQuery(context.parentURL));
    return resolved;
  }
  const isShared = importers.has(url) && !editions.get(edition).reloaded.has(url);
  return { ...resolved, url: isShared ? url : `${url}?edits=${edition}` };
}

/** @type {import("node:module").LoadHook} */
export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  const edition = editions.get(editionOf(url));
  const source = edition?.sources[withoutQuery(url)];
  if (source === undefined) return loaded;
  edition.unused.delete(withoutQuery(url));
  return { ...loaded, source };
}

/** @param {string} url Packages that seatrial or the user's suite depends on are never edited. */
function isOfPackage(url) {
  return (url.startsWith(TOP) ? url.slice(TOP.length - 1) : url).search(/\/node_modules\/(?!\.cache\/seatrial\/)/) >= 0;
}

/** @param {string | undefined} url */
function editionOf(url) {
  return /[?&]edits=(\d+)/.exec(url ?? "")?.[1];
}

/** @param {string} url */
function withoutQuery(url) {
  return url.replace(/[?#].*$/, "");
}
