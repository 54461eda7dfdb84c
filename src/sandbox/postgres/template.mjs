// template.mjs OUTPUT EMPTY [SCHEMA]: the files of a new Postgres cluster with a schema, as one file. Every engine
// starts from them. Creating a cluster takes five seconds, so an archive of an empty one is kept as the file EMPTY.
// It is JavaScript because Node runs it as a process of its own, without a loader.
//
// The same schema gives the same bytes: a run must not depend on when and where its template was made.
import { existsSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import process from "node:process";

const [output, empty, schema] = process.argv.slice(2);

globalThis.Date = new Proxy(Object.assign(Date, { now: () => 0 }), {
  construct: (RealDate, given) => Reflect.construct(RealDate, given.length > 0 ? given : [0]),
});
performance.now = () => 0;
let state = 1;
const random = () => {
  state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
  return state / 2 ** 31;
};
Math.random = random;
createRequire(import.meta.url)("node:crypto").randomFillSync = (/** @type {Uint8Array} */ view) => {
  for (let i = 0; i < view.length; i++) view[i] = Math.floor(random() * 256);
  return view;
};

const { PGlite } = await import("@electric-sql/pglite");

/**
 * The files below a directory. An entry is `[path, mode, size]`; the size of a directory is -1.
 *
 * @param {string} directory
 * @returns {Generator<{ entry: [string, number, number], bytes: Uint8Array | null }>}
 */
function* filesIn(directory) {
  for (const name of FS.readdir(directory).sort()) {
    if (name === "." || name === "..") continue;
    const path = `${directory}/${name}`;
    const { mode } = FS.lstat(path);
    if (FS.isDir(mode)) {
      yield { entry: [path, mode & 0o777, -1], bytes: null };
      yield* filesIn(path);
    } else {
      const bytes = FS.readFile(path);
      yield { entry: [path, mode & 0o777, bytes.length], bytes };
    }
  }
}

if (!existsSync(empty)) {
  const cluster = await PGlite.create({
    initDbStartParams: [
      "--wal-segsize=1",
      "--no-data-checksums",
      "--encoding=UTF8",
      "--locale=C.UTF-8",
      "--locale-provider=libc",
      "--auth=trust",
    ],
  });
  const archive = await cluster.dumpDataDir("none");
  await cluster.close();
  await writeFile(`${output}.tar`, Buffer.from(await archive.arrayBuffer()));
  await rename(`${output}.tar`, empty);
}
// The same random numbers, whether the archive was there or not.
state = 1;
const database = await PGlite.create({ loadDataDir: new Blob([await readFile(empty)]) });
const { FS } = database.Module;
try {
  if (schema !== undefined) await database.exec(await readFile(schema, "utf8"));
} catch (error) {
  const { position, message } = /** @type {Error & { position?: string }} */ (error);
  const before = (await readFile(schema, "utf8")).slice(0, Number(position ?? 0));
  const place = position === undefined ? schema : `${schema}:${before.split("\n").length}`;
  process.stderr.write(`${place}: ${message}`);
  process.exit(1);
}
await database.close();
const files = [...filesIn(PGlite.paths.PGDATA)];
const index = Buffer.from(JSON.stringify(files.map(({ entry }) => entry)));
const length = Buffer.alloc(4);
length.writeUInt32LE(index.length);
await writeFile(output, Buffer.concat([length, index, ...files.flatMap(({ bytes }) => bytes ?? [])]));
process.exit();
