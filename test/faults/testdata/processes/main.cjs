// @ts-nocheck
// Each mode has a bug if BUG is set. main.go has the same modes, and describes them.
const fs = require("node:fs");

const hasBug = Boolean(process.env.BUG);
const isServer = process.env.HOSTNAME === "n1";
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const next = (socket, ...events) => new Promise((resolve) => events.map((event) => socket.once(event, resolve)));
const quiet = (socket) => socket.setEncoding("latin1").on("error", () => {});
const dial = () => quiet(require("node:net").connect(7000, "n1"));
const serve = (handle, host) =>
  require("node:net")
    .createServer((socket) => handle(quiet(socket)))
    .listen(7000, host);
const echo = () => serve((socket) => socket.pipe(socket));

function check(isRight) {
  if (!isRight) exports.wrong = true;
}

function ask(socket, text) {
  socket.write(text);
  return next(socket, "data", "close");
}

async function download(trustsEnd) {
  if (isServer) return serve((socket) => socket.write("half", () => setTimeout(() => socket.end(" and half."), 300)));
  for (; ; await sleep(50)) {
    let text = "";
    const hasFailed = await next(
      dial().on("data", (chunk) => {
        text += chunk;
      }),
      "close",
    );
    if (hasBug ? text !== "" && trustsEnd(hasFailed) : text.endsWith(".")) check(text === "half and half.");
  }
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

const MODES = {
  trustsCleanEnd: () => download((hasFailed) => !hasFailed),
  ignoresErrors: () => download((hasFailed) => hasFailed),
  async lateAnswer() {
    if (isServer) return echo();
    const socket = dial();
    for (let id = 1; ; id++) {
      socket.removeAllListeners("data");
      socket.on("data", (text) => {
        for (const answer of text) if (hasBug || answer.charCodeAt(0) === id) check(answer.charCodeAt(0) === id);
      });
      socket.write(Buffer.of(id));
      await sleep(200);
    }
  },
  async noTimeout() {
    if (isServer) return echo();
    for (let socket = dial(); ; await sleep(800)) {
      const alarm = setTimeout(() => check(false), 300);
      const answer = !socket.destroyed && (await Promise.race([ask(socket, "?"), ...(hasBug ? [] : [sleep(200)])]));
      clearTimeout(alarm);
      if (answer !== "?") socket = dial();
    }
  },
  async noRetry() {
    if (isServer) return echo();
    exports.waits = true;
    for (let left = 5; left > 0; await sleep(200)) {
      if ((await ask(dial(), "?")) === "?") left--;
      else if (hasBug) return;
    }
    exports.waits = false;
  },
  async loopback() {
    if (isServer) return serve((socket) => socket.end("!"), hasBug ? "127.0.0.1" : "0.0.0.0");
    await sleep(10);
    check((await next(dial(), "data", "close")) === "!");
  },
  async writesBeforeReading() {
    exports.waits = true;
    const written = new Promise((resolve) => dial().write(Buffer.alloc(4_400_000, "x"), resolve));
    serve((socket) => (hasBug ? written.then(() => socket.resume()) : socket.resume()));
    exports.waits = Boolean(await written);
  },
  pidFile() {
    const owner = fs.existsSync("/data/pid") && Number(fs.readFileSync("/data/pid", "utf8"));
    if (owner && owner !== process.pid && (hasBug || isRunning(owner))) exports.waits = true;
    else fs.writeFileSync("/data/pid", String(process.pid));
  },
  noCleanUp() {
    check(!fs.existsSync("/data/lock"));
    fs.writeFileSync("/data/lock", "");
    if (!hasBug) process.on("SIGTERM", () => fs.unlinkSync("/data/lock"));
  },
  async expiredLease() {
    for (let round = 0; round < 10; round++) {
      const until = performance.now() + 140;
      await sleep(100);
      for (let step = 0; step < 12; step++) await new Promise(setImmediate);
      const now = performance.now();
      if (hasBug || now < until) check(now < until);
    }
  },
  async calendarVersions() {
    for (let last = 0; ; await sleep(200)) {
      const version = hasBug ? Date.now() : Math.max(Date.now(), last + 1);
      check(version > last);
      last = version;
    }
  },
  async smallMargin() {
    if (isServer) return serve((socket) => setTimeout(() => socket.end("expired"), 200));
    for (let round = 0; round < 6; round++) {
      const until = performance.now() + (hasBug ? 183 : 150);
      await next(dial(), "data");
      check(performance.now() >= until);
    }
  },
  async readsDuringSync() {
    const file = await fs.promises.open("/data/log", "w");
    const delayMs = Number(process.argv[3]);
    let visible = 0;
    let durable = 0;
    for (let version = 1; version <= 10; version++) {
      await file.write("x");
      if (hasBug) visible = version;
      setTimeout(() => check(visible <= durable), delayMs);
      await file.sync();
      visible = durable = version;
      await sleep(100 + delayMs);
    }
  },
};

MODES[process.argv[2]]();
