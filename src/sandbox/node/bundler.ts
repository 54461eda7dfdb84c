// bundler ENTRY OUTPUT ROOT: a program and its packages as one script for a realm. Prints the files in it, as JSON.
// Standard input is JSON, too: by path, the texts that replace some files.
//
// esbuild brings TypeScript, ES modules, top-level await and the nearest tsconfig.json.
import { realpathSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { dirname, relative, resolve } from "node:path";
import process from "node:process";
import { json } from "node:stream/consumers";
import { type BuildFailure, build, type Loader, type Message, type Metafile, type Plugin } from "esbuild";
import { insertTicks, type ProgramFile } from "./instrument/ticks.ts";

const [entry, outfile, root] = process.argv.slice(2);

/** Imports that are missing. Node would miss them only where they are used, and so does the simulator. */
const gaps = {
  /** Paths that nobody can resolve, as `importer path`. */
  modules: new Set<string>(),
  /** Lines with a `require` of a computed path, as `file:line`. */
  lines: new Set<string>(),
  /** Kinds of file that are no code, such as `.md`. */
  loaders: {} as Record<string, Loader>,
};

let sources: Readonly<Record<string, string>> = {};

/** With `--coverage`, the program's own files count what runs in them. */
const replacements: Plugin = {
  name: "replacements",
  setup(bundler) {
    if (Object.keys(sources).length === 0) return;
    bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) =>
      Object.hasOwn(sources, path) ? { contents: sources[path], loader: "default" } : undefined,
    );
  },
};

/** Packages look for files beside them. They are told where these lie in `/app`. */
const packageFiles: Plugin = {
  name: "package-files",
  setup(bundler) {
    bundler.onLoad({ filter: /node_modules.*\.[cm]?js$/ }, async ({ path }) => {
      const at = `/app/${relative(root, dirname(path))}`;
      const text = await readFile(path, "utf8");
      const define = (all: string, name: string, place: string) =>
        new RegExp(`\\b(const|let|var) ${name}\\b`).test(all)
          ? all
          : all.replace(new RegExp(`(?<![.\\w$])${name}\\b`, "g"), JSON.stringify(place));
      const contents = define(define(text, "__dirname", at), "__filename", `${at}/module.js`)
        .replace(/\bimport\.meta\.url\b/g, JSON.stringify(`file://${at}/module.js`))
        // A realm of node:vm has no import(), and `require` may be a variable of the package there.
        .replace(/\bimport\(\s*(["'])(?:node:)?([\w/]+)\1\s*\)/g, (all, _quote, name) =>
          isBuiltin(name) ? `globalThis.$import("${name}")` : all,
        );
      return { contents: gaps.lines.size === 0 ? contents : withoutGaps(path, contents), loader: "js" };
    });
    bundler.onResolve({ filter: /./ }, ({ path, importer }) =>
      gaps.modules.has(`${importer} ${path}`) ? { path, namespace: "absent" } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: "absent" }, ({ path }) => ({
      contents: `globalThis.$absent(${JSON.stringify(path)})`,
    }));
  },
};

function withoutGaps(path: string, contents: string): string {
  return contents
    .split("\n")
    .map((line, i) => (gaps.lines.has(`${path}:${i + 1}`) ? line.replace(/\brequire\(/g, "globalThis.$absent(") : line))
    .join("\n");
}

/** A native addon reaches out of the realm. It is refused only when used: many packages load one and never need it. */
const nativeAddons: Plugin = {
  name: "native-addons",
  setup(bundler) {
    bundler.onResolve({ filter: /^(node-gyp-build|bindings|bufferutil|utf-8-validate)$|\.node$/ }, ({ path }) => ({
      path,
      namespace: "native",
    }));
    bundler.onLoad({ filter: /.*/, namespace: "native" }, ({ path }) => ({
      contents: /^(bufferutil|utf-8-validate)$/.test(path)
        ? `throw new Error("${path} is optional")`
        : `const addon = new Proxy(function () {}, {
             get: (target, key) => (key === "prototype" ? target.prototype : typeof key === "symbol" ? undefined : addon),
             apply(_target, _this, [path]) {
               if (String(path).startsWith("/app")) return addon;
               globalThis.$unsupported(${JSON.stringify(`the native addon ${path}`)});
             },
           });
           module.exports = addon;`,
    }));
  },
};

/** A file as the program sees it. esbuild has resolved symbolic links in the paths of the source map. */
function locate(source: string): ProgramFile {
  const file = resolve(realpathSync(dirname(outfile)), source);
  const isMain = file === entry || file === realpathSync(entry);
  return { path: `/app/${isMain ? relative(root, entry) : relative(realpathSync(root), file)}`, isMain };
}

/** The script is a function, as Node makes of a module. It is written into the file, so positions in both agree. */
const PARAMETERS = "exports,require,module,__filename,__dirname";
const START = `(function(${PARAMETERS}){globalThis.process.argv[1] = ${JSON.stringify(locate(entry).path)};`;
const WRAPPERS = {
  cjs: [START, "})"],
  esm: [`${START}const $default = (module) => module?.default ?? module; (async () => {`, "})();})"],
};

/** Required modules are evaluated in Node's order. Imported ones are not, if some of them are CommonJS. */
const ENTRY_OPTIONS = {
  cjs: { stdin: { contents: `module.exports = require(${JSON.stringify(entry)});`, resolveDir: dirname(entry) } },
  esm: { entryPoints: [entry] },
};

const bundle = (format: "cjs" | "esm") =>
  build({
    ...ENTRY_OPTIONS[format],
    outfile,
    bundle: true,
    // Unused code is there in Node, too, and reports of coverage show it.
    treeShaking: false,
    platform: "node",
    format,
    target: "node20",
    loader: gaps.loaders,
    define: { "import.meta": "$$meta", __dirname: "$$meta.dirname", __filename: "$$meta.filename" },
    logLevel: "silent",
    plugins: [replacements, packageFiles, nativeAddons],
    banner: { js: WRAPPERS[format][0] },
    footer: { js: WRAPPERS[format][1] },
    // Some packages look classes up by their names.
    keepNames: true,
    sourcemap: "inline",
    sourcesContent: false,
    metafile: true,
  });

const errorsOf = (failure: unknown): readonly Message[] => (failure as Partial<BuildFailure>).errors ?? [];

/** Each attempt shows more of the missing imports. */
async function bundleWithGaps(format: "cjs" | "esm" = "cjs"): Promise<{ readonly metafile: Metafile }> {
  try {
    return await bundle(format);
  } catch (error) {
    const errors = errorsOf(error);
    if (format === "cjs" && errors.some(({ text }) => text.startsWith("Top-level await"))) {
      const made = await bundleWithGaps("esm");
      await writeFile(outfile, asBody(await readFile(outfile, "utf8")));
      return made;
    }
    if (errors.length === 0 || !errors.every(isGap)) throw error;
    return await bundleWithGaps(format);
  }
}

/** Remembers a missing import. False if that is a mistake of the program: its own files have to exist. */
function isGap({ text, location }: Message): boolean {
  const kind = /^No loader is configured for "(\.[^"]+)" files/.exec(text)?.[1];
  if (kind !== undefined) {
    gaps.loaders[kind] = "empty";
    return true;
  }
  if (location === null) return false;
  const file = resolve(location.file);
  const isPackage = file.includes("node_modules");
  if (isPackage && /^Could not resolve require\(/.test(text)) {
    gaps.lines.add(`${file}:${location.line}`);
    return true;
  }
  const path = /^Could not resolve "(.+)"$/.exec(text)?.[1];
  if (path === undefined || (/^[./]/.test(path) && !isPackage)) return false;
  gaps.modules.add(`${file} ${path}`);
  return true;
}

/**
 * A module with top-level await as the body of a function that fills `exports`. esbuild writes imports of Node's
 * modules and the list of exports on lines of their own.
 */
function asBody(module: string): string {
  return module
    .replace(/^import \* as (\S+) from ("[^"]+");$/gm, "const $1 = require($2);")
    .replace(/^import (\w+) from ("[^"]+");$/gm, "const $1 = $default(require($2));")
    .replace(
      /^import (?:(\w+), )?\{([^}]*)\} from ("[^"]+");$/gm,
      (_, whole: string | undefined, names: string, from) => {
        const first = whole === undefined ? "" : `const ${whole} = $default(require(${from})); `;
        return `${first}const {${names.replace(/ as /g, ": ")}} = require(${from});`;
      },
    )
    .replace(/^import ("[^"]+");$/gm, "require($1);")
    .replace(/^export \{([^}]*)\};$/gm, (_, names: string) => {
      const pairs = names.split(",").map((name) => name.trim().split(" as "));
      return pairs
        .map(([own, shown = own]) => (own === "" ? "" : `exports[${JSON.stringify(shown)}] = ${own};`))
        .join(" ");
    });
}

/** Where packages would be installed: what is missing today may be there tomorrow. */
function* installations() {
  for (let at = root; ; at = dirname(at)) {
    yield resolve(at, "node_modules");
    yield resolve(at, "node_modules/.package-lock.json");
    if (dirname(at) === at) return;
  }
}

async function main(): Promise<void> {
  sources = (await json(process.stdin)) as typeof sources;
  const { metafile } = await bundleWithGaps();
  await writeFile(outfile, insertTicks(await readFile(outfile, "utf8"), locate));
  const files = Object.keys(metafile.inputs).filter((path) => !/^(native:|absent:|<stdin>)/.test(path));
  process.stdout.write(JSON.stringify([...files, ...(gaps.modules.size > 0 ? installations() : [])]));
}

main().catch((error: unknown) => {
  const first = errorsOf(error).at(0);
  const place = first?.location ? `${first.location.file}:${first.location.line}:${first.location.column}: ` : "";
  process.stderr.write(first === undefined ? String(error) : place + first.text);
  process.exitCode = 1;
});
