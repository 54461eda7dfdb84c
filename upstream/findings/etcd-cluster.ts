/** Three native members of etcd, from the folder that the command's first argument names. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ControlPlane, freePort, until } from "../control-plane.ts";

export interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

interface Answer {
  readonly header: { readonly member_id: string; readonly revision: string };
  readonly leader?: string;
  readonly ID?: string;
  readonly result?: { readonly TTL?: string };
  readonly count?: string;
}

export const plane = new ControlPlane(process.argv[2]!);

export async function call({ client }: Member, path: string, body: object = {}): Promise<Answer> {
  const response = await fetch(`${client}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return (await response.json()) as Answer;
}

export function logOf({ name }: Member): string {
  return readFileSync(join(plane.folder, `${name}.log`), "utf8");
}

export async function startCluster(flags: Readonly<Record<string, string>> = {}): Promise<Member[]> {
  const freeUrl = async () => `http://127.0.0.1:${await freePort()}`;
  const members: Member[] = [];
  for (const name of ["m1", "m2", "m3"]) members.push({ name, client: await freeUrl(), peer: await freeUrl() });
  for (const { name, client, peer } of members) {
    const options = {
      name,
      "data-dir": join(plane.folder, name),
      "listen-client-urls": client,
      "advertise-client-urls": client,
      "listen-peer-urls": peer,
      "initial-advertise-peer-urls": peer,
      "initial-cluster": members.map((one) => `${one.name}=${one.peer}`).join(),
      ...flags,
    };
    plane.run("etcd", options, name);
  }
  await until("the members to serve", () => members.every((one) => logOf(one).includes("serving client traffic")));
  return members;
}

export async function findRoles(members: readonly Member[]): Promise<{ leader: Member; follower: Member }> {
  const statuses = await Promise.all(members.map((one) => call(one, "maintenance/status")));
  const leader = members[statuses.findIndex((status) => status.leader === status.header.member_id)]!;
  return { leader, follower: members.find((one) => one !== leader)! };
}
