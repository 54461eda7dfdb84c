// bundle.mjs ENTRY OUTPUT ROOT: a program and its packages as one script, for a realm of its own. Prints the files in it, as JSON.
// Standard input is JSON, too: by path, what to bundle in the place of some files.
//
// esbuild brings TypeScript, ES modules, top-level await and the nearest tsconfig.json.
import { realpathSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { dirname, relative, resolve } from "node:path";
import process from "node:process";
import { json } from "node:stream/consumers";
import { build } from "esbuild";
import { instrument } from "./instrument.mjs";

const [entry, outfile, root] = process.argv.slice(2);

/** What the program asks for and is not there. Node would miss it only where it is used, and so does the simulator. */
const gaps = {
  /** Paths that nobody can resolve, as `importer path`. */
  modules: new Set(),
  /** Lines with a `require` of a computed path, as `file:line`. */
  lines: new Set(),
  /** Kinds of file that are no code, such as `.md`. */
  loaders: {},
};

const sources = await json(process.stdin);

/** With `--coverage`, the program's own files count what runs in them. */
const replacements = {
  name: "replacements",
  setup(bundler) {
    if (Object.keys(sources).length === 0) return;
    bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) =>
      Object.hasOwn(sources, path) ? { contents: sources[path], loader: "default" } : undefined,
    );
  },
};

/** Packages look for files beside them. They are told where these lie in `/app`. */
const places = {
  name: "places",
  setup(bundler) {
    bundler.onLoad({ filter: /node_modules.*\.[cm]?js$/ }, async ({ path }) => {
      const at = `/app/${relative(root, dirname(path))}`;
      const text = await readFile(path, "utf8");
      const naming = (name, place) => (all) =>
        new RegExp(`\\b(const|let|var) ${name}\\b`).test(all)
          ? all
          : all.replace(new RegExp(`(?<![.\\w$])${name}\\b`, "g"), JSON.stringify(place));
      const contents = [naming("__dirname", at), naming("__filename", `${at}/module.js`)]
        .reduce((all, change) => change(all), text)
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

function withoutGaps(path, contents) {
  const lines = contents.split("\n");
  return lines
    .map((line, i) => (gaps.lines.has(`${path}:${i + 1}`) ? line.replace(/\brequire\(/g, "globalThis.$absent(") : line))
    .join("\n");
}

/** A native addon reaches out of the realm. It is refused when it is used: many packages load one that they never need. */
const nativeAddons = {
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
function locate(source) {
  const file = resolve(realpathSync(dirname(outfile)), source);
  const isMain = file === entry || file === realpathSync(entry);
  return { path: `/app/${isMain ? relative(root, entry) : relative(realpathSync(root), file)}`, isMain };
}

/** The script is a function like that which Node makes of a module. With it in the file, places in the two are the same. */
const PARAMETERS = "exports,require,module,__filename,__dirname";
const START = `(function(${PARAMETERS}){globalThis.process.argv[1] = ${JSON.stringify(locate(entry).path)};`;
const WRAPPERS = {
  cjs: [START, "})"],
  esm: [`${START}const $default = (module) => module?.default ?? module; (async () => {`, "})();})"],
};

/** Modules that are required are evaluated in the order in which Node does it. Those that are imported are not, if some are CommonJS. */
const WAY_IN = {
  cjs: { stdin: { contents: `module.exports = require(${JSON.stringify(entry)});`, resolveDir: dirname(entry) } },
  esm: { entryPoints: [entry] },
};

const bundle = (format) =>
  build({
    ...WAY_IN[format],
    outfile,
    bundle: true,
    // What nobody uses is there in Node, too, and reports of coverage show it.
    treeShaking: false,
    platform: "node",
    format,
    target: "node20",
    loader: gaps.loaders,
    define: { "import.meta": "$$meta", __dirname: "$$meta.dirname", __filename: "$$meta.filename" },
    logLevel: "silent",
    plugins: [replacements, places, nativeAddons],
    banner: { js: WRAPPERS[format][0] },
    footer: { js: WRAPPERS[format][1] },
    // Some packages look classes up by their names.
    keepNames: true,
    sourcemap: "inline",
    sourcesContent: false,
    metafile: true,
  });

/** Each attempt shows more of what is not there. */
async function bundleWithGaps(format = "cjs") {
  try {
    return await bundle(format);
  } catch (error) {
    const errors = error.errors ?? [];
    if (format === "cjs" && errors.some(({ text }) => text.startsWith("Top-level await"))) {
      const made = await bundleWithGaps("esm");
      await writeFile(outfile, asBody(await readFile(outfile, "utf8")));
      return made;
    }
    if (errors.length === 0 || !errors.every(isGap)) throw error;
    return await bundleWithGaps(format);
  }
}

/** Remembers what is not there. False if that is a mistake of the program: its own files have to exist. */
function isGap({ text, location }) {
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
 * A module with top-level await as the body of a function that fills `exports`. esbuild writes imports of Node's modules and the
 * list of exports on lines of their own.
 */
function asBody(module) {
  return module
    .replace(/^import \* as (\S+) from ("[^"]+");$/gm, "const $1 = require($2);")
    .replace(/^import (\w+) from ("[^"]+");$/gm, "const $1 = $default(require($2));")
    .replace(/^import (?:(\w+), )?\{([^}]*)\} from ("[^"]+");$/gm, (_, whole, names, from) => {
      const first = whole === undefined ? "" : `const ${whole} = $default(require(${from})); `;
      return `${first}const {${names.replace(/ as /g, ": ")}} = require(${from});`;
    })
    .replace(/^import ("[^"]+");$/gm, "require($1);")
    .replace(/^export \{([^}]*)\};$/gm, (_, names) => {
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

try {
  const { metafile } = await bundleWithGaps();
  await writeFile(outfile, instrument(await readFile(outfile, "utf8"), locate));
  const files = Object.keys(metafile.inputs).filter((path) => !/^(native:|absent:|<stdin>)/.test(path));
  process.stdout.write(JSON.stringify([...files, ...(gaps.modules.size > 0 ? installations() : [])]));
} catch (error) {
  const first = error.errors?.[0];
  const place = first?.location ? `${first.location.file}:${first.location.line}:${first.location.column}: ` : "";
  process.stderr.write(first === undefined ? String(error) : place + first.text);
  process.exitCode = 1;
}
