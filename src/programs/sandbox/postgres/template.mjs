// template.mjs OUTPUT EMPTY TIME: the files of a new PGlite cluster with the schema on the standard input, as one file.
// Every engine starts from them. The schema runs at TIME, in milliseconds since 1970.
// Creating a cluster takes five seconds, so an archive of an empty one is kept as the file EMPTY.
// If OUTPUT is an empty word, only that archive is made.
// It is JavaScript because Node runs it as a process of its own, without a loader.
//
// The same schema gives the same bytes: a run must not depend on when and where its template was made.
import { existsSync, readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import process from "node:process";

const [output, empty, time] = process.argv.slice(2);
/** @type {{ path: string, sql: string, statements: [start: number, end: number][] }[]} */
const schema = JSON.parse(readFileSync(0, "utf8"));

/** The Postgres extensions whose files are included in the template, so that programs can create them too. */
const EXTENSIONS =
  "btree_gin btree_gist citext cube fuzzystrmatch hstore intarray ltree pg_trgm pgcrypto tablefunc unaccent uuid_ossp";

let nowMs = 0;
globalThis.Date = new Proxy(Object.assign(Date, { now: () => nowMs }), {
  construct: (RealDate, given) => Reflect.construct(RealDate, given.length > 0 ? given : [nowMs]),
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
  await writeFile(empty, Buffer.from(await archive.arrayBuffer()));
}
if (output === "") process.exit(0);
// The same random numbers, whether the archive was there or not.
state = 1;
nowMs = Number(time);
const extensions = Object.fromEntries(
  await Promise.all(
    EXTENSIONS.split(" ").map(async (name) => [name, (await import(`@electric-sql/pglite/contrib/${name}`))[name]]),
  ),
);
const database = await PGlite.create({ loadDataDir: new Blob([await readFile(empty)]), extensions });
const { FS } = database.Module;
for (const { path, sql, statements } of schema) {
  /** @type {(offset: number, message: string) => never} */
  const fail = (offset, message) => {
    process.stderr.write(`${path}:${sql.slice(0, offset).split("\n").length}: ${message}`);
    process.exit(1);
  };
  for (const [start, end] of statements) {
    const statement = sql.slice(start, end);
    try {
      if (/^copy\b[^;]*\bfrom\s+stdin\b/i.test(statement)) throw new Error("no data is read here: use INSERT");
      await database.exec(statement);
    } catch (error) {
      const { position = "1", message } = /** @type {Error & { position?: string }} */ (error);
      fail(start + [...statement].slice(0, Number(position) - 1).join("").length, message);
    }
  }
  if (database.isInTransaction()) fail(sql.trimEnd().length, "the file ends inside a transaction");
  await database.exec("RESET ALL");
}
const { rows } = await database.query(
  "SELECT DISTINCT probin FROM pg_proc WHERE probin <> '' AND oid >= 16384 ORDER BY 1",
);
const libraries = rows.map((row) => /** @type {{ probin: string }} */ (row).probin.replace("$libdir/", ""));
await database.close();
const isOfExtension = new RegExp(`/(${EXTENSIONS.replaceAll(" ", "|").replace("uuid_", "uuid-")}|_int)[.-][^/]*$`);
const files = [
  ...filesIn(PGlite.paths.PGDATA),
  ...[...filesIn("/pglite/lib"), ...filesIn("/pglite/share")].filter(({ entry }) => isOfExtension.test(entry[0])),
];
// The engine loads these at its start.
const list = Buffer.from(libraries.join(" "));
files.push({ entry: ["/pglite/libraries", 0o644, list.length], bytes: list });
const index = Buffer.from(JSON.stringify(files.map(({ entry }) => entry)));
const length = Buffer.alloc(4);
length.writeUInt32LE(index.length);
await writeFile(output, Buffer.concat([length, index, ...files.flatMap(({ bytes }) => bytes ?? [])]));
process.exit();
