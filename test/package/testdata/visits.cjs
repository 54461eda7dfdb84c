const { connect } = require("node:net");

exports.visits = 0;
require("node:http")
  .createServer((request, response) => {
    if (request.url === "/status") return response.end("up");
    const socket = connect(6379, "cache", () => socket.write("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n"));
    socket.on("error", () => response.end("error"));
    socket.on("data", (reply) => {
      exports.visits = Number(String(reply).slice(1));
      socket.end();
      response.end("counted");
    });
  })
  .listen(80);
