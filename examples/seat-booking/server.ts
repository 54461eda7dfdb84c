// Books seats for guests who have logged in. It has a race: see `book`.
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { createServer } from "node:http";

const LOG = "bookings.log";
const lines = existsSync(LOG) ? readFileSync(LOG, "utf8").split("\n").slice(0, -1) : [];
const guestOfSeat = new Map(lines.map((line) => line.split(" ") as [string, string]));
const guestOfSession = new Map<string, string>();

async function book(seat: string, guest: string): Promise<boolean> {
  if (guestOfSeat.has(seat)) return false;
  const log = await open(LOG, "a");
  await log.write(`${seat} ${guest}\n`);
  await log.sync();
  await log.close();
  // Too late: another request may have passed the check by now.
  guestOfSeat.set(seat, guest);
  return true;
}

createServer(async (request, response) => {
  const [, kind, name = ""] = request.url!.split("/");
  const guest = guestOfSession.get(request.headers.cookie?.replace("session=", "") ?? "");
  if (kind === "login") {
    const session = randomUUID();
    guestOfSession.set(session, name);
    response.setHeader("set-cookie", `session=${session}; Path=/`);
  } else if (guest === undefined) response.statusCode = 401;
  else if (request.method === "POST") response.statusCode = (await book(name, guest)) ? 201 : 409;
  else response.write(JSON.stringify({ guest: guestOfSeat.get(name) ?? null }));
  response.end();
}).listen(8080);
