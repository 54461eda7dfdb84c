// @ts-nocheck
// Makes socket calls on request: see ../../sockets.e2e.test.ts.
const { once } = require("node:events");
const net = require("node:net");

const ends = [];
function add(socket) {
  const end = { socket, bytes: 0, events: [] };
  for (const name of ["end", "close", "error"]) socket.on(name, (error) => end.events.push(error?.code ?? name));
  socket.pause().on("data", ({ length }) => {
    end.bytes += length;
  });
  ends.push(end);
  return socket;
}

const write = ({ socket, events }, bytes) =>
  socket.writable && socket.write(bytes, (error) => events.push(error?.code ?? "written"));
const CALLS = {
  write: (end) => write(end, "x"),
  fill: (end) => write(end, Buffer.alloc(5 << 20, "y")),
  read: ({ socket }) => socket.resume(),
  end: ({ socket }) => socket.end(),
  close: ({ socket }) => socket.destroy(),
  reset: ({ socket }) => socket.writable && socket.resetAndDestroy(),
};

const listener = net.createServer({ allowHalfOpen: true, pauseOnConnect: true }, add);
const control = require("node:http").createServer(async (request, response) => {
  const words = (await request.toArray()).join("").split(" ");
  if (request.url === "/dial") {
    listener.close();
    for (const port of words)
      await once(add(net.connect({ port, host: "127.0.0.1", allowHalfOpen: true, noDelay: true })), "connect");
  } else if (request.url === "/exit") setTimeout(() => process.exit(0), 10);
  else for (const [i, name] of words.entries()) CALLS[name]?.(ends[i]);
  response.end(ends.map(({ bytes, events }) => `${[Math.min(bytes, 99), ...events].join(", ")}\n`).join(""));
});
control.listen(0, "127.0.0.1", () =>
  listener.listen(0, "127.0.0.1", () => console.log(`${control.address().port} ${listener.address().port}`)),
);
