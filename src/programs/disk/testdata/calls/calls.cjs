// @ts-nocheck
// Makes sequences of file calls, each in a new folder, and prints one line of results for each sequence.
const fs = require("node:fs");

const [root, ...sequences] = process.argv.slice(2);
const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC } = fs.constants;
const FLAGS = { r: O_RDONLY, w: O_WRONLY, b: O_RDWR, c: O_CREAT, x: O_EXCL, t: O_TRUNC, a: O_APPEND, s: O_SYNC };

const describe = (stats) => (stats.isDirectory() ? "directory" : [stats.isFile(), stats.size, stats.nlink]);

function read(fd, at) {
  const bytes = Buffer.alloc(5);
  return bytes.toString("hex", 0, fs.readSync(fd, bytes, 0, 5, at));
}

function perform(open, [name, path, other, flags, number]) {
  const n = Number(number);
  const fd = open[n % open.length] ?? 9999;
  return {
    open: () =>
      open.push(
        fs.openSync(
          path,
          [...flags].reduce((all, flag) => all | FLAGS[flag], 0),
        ),
      ),
    close: () => fs.closeSync(open.pop() ?? fd),
    write: () => fs.writeSync(fd, flags),
    pwrite: () => fs.writeSync(fd, flags, n),
    read: () => read(fd, null),
    pread: () => read(fd, n),
    readAll: () => JSON.stringify(fs.readFileSync(fd, "utf8")),
    truncate: () => fs.ftruncateSync(fd, n),
    sync: () => fs.fsyncSync(fd),
    fstat: () => describe(fs.fstatSync(fd)),
    stat: () => describe(fs.statSync(path)),
    lstat: () => describe(fs.lstatSync(path)),
    readFile: () => fs.readFileSync(path, "hex"),
    writeFile: () => fs.writeFileSync(path, flags),
    mkdir: () => fs.mkdirSync(path),
    rmdir: () => fs.rmdirSync(path),
    unlink: () => fs.unlinkSync(path),
    list: () => fs.readdirSync(path),
    rename: () => fs.renameSync(path, other),
    link: () => fs.linkSync(path, other),
    symlink: () => fs.symlinkSync(path, other),
    readlink: () => fs.readlinkSync(path),
    copy: () => fs.copyFileSync(path, other),
  }[name]();
}

for (const [i, sequence] of sequences.entries()) {
  fs.mkdirSync(`${root}/${i}/d`, { recursive: true });
  process.chdir(`${root}/${i}`);
  fs.writeFileSync("a", "content");
  const open = [fs.openSync("a", "r+")];
  const results = sequence.split(";").map((call) => {
    try {
      return perform(open, call.split(" "));
    } catch (error) {
      return error.code;
    }
  });
  for (const fd of open) fs.closeSync(fd);
  console.log(results.join(";"));
}
