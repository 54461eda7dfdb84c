/** A lone member that stands in for etcd's binary. It has etcd's messages, log lines and write-ahead log. */
import type { Effect, Machine } from "../../../models/kernel/index.ts";
import type { WatchCreate } from "../../../models/store/types.ts";
import { encodeMessage } from "../../programs/sandbox/grpc/messages.ts";
import { createProgramState, nodeProgram, type ProgramTypes } from "../../programs/sandbox/node/machine.ts";
import type { DiskRecord } from "../../programs/sandbox/node/realm/disk-records.ts";
import { APPLY_PREFIX } from "../member.ts";
import { ETCD_METHODS, ETCD_TYPES } from "../messages.ts";
import { crc32c } from "../wal.ts";

const encode = (type: string, message: object) => Buffer.from(encodeMessage(ETCD_TYPES.lookupType(type), message));

export const WAL_FILE: DiskRecord = {
  op: "entry",
  directory: 1,
  name: "0000000000000000-0000000000000000.wal",
  node: 2,
};

/** Returns a function that gives the write of the next record of a log. */
export function walWriter() {
  let at = 0;
  let crc = 0;
  return (name: "Entry" | "HardState" | "Snapshot", message: object) => {
    const data = encode(name, message);
    crc = crc32c(crc, data);
    const record = encode("Record", {
      type: { Entry: 2, HardState: 3, Snapshot: 5 }[name],
      crc,
      data: { base64: data.toString("base64") },
    });
    const frame = Buffer.alloc(8 + Math.ceil(record.length / 8) * 8);
    record.copy(frame, frame.writeUInt32LE(record.length) + 4);
    at += frame.length;
    return { op: "write", node: 2, at: at - frame.length, text: frame.toString("latin1") } as const;
  };
}

export function confChange(action: string, id: string, context: object): Buffer {
  return encode("ConfChange", { action, id, context: JSON.stringify(context) });
}

/** Returns the records that create a backend, which has nothing but its consistent index. */
export function backendWith(consistentIndex: number): readonly DiskRecord[] {
  const words = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  const leaf = (key: string, ...value: Buffer[]) =>
    Buffer.concat([words(0, 0, 0x1_0002, 0, 0, 16, key.length, 0), Buffer.from(key), ...value]);
  const pageSize = 256;
  const rootPage = 2;
  const metaPages = Buffer.concat([words(0, 0, 0, 0, 0, 0, pageSize, 0, rootPage)], rootPage * pageSize);
  const index = words(consistentIndex, 0).reverse();
  const root = leaf("meta", words(0, 0, 0, 0), leaf("consistent_index", index));
  return [
    { op: "write", node: 4, at: 0, text: Buffer.concat([metaPages, root]).toString("latin1") },
    { op: "entry", directory: 1, name: "db", node: 4 },
  ];
}

export type Bug =
  | "drops a change"
  | "forgets a member"
  | "loses its log"
  | "loses its keys"
  | "loses its revision"
  | "refuses a valid put"
  | "stores another value"
  | "skips an event"
  | "reuses an index"
  | "reports progress too early"
  | "panics";

/**
 * The member serves puts, reads of all keys, and watches of all keys. A restart keeps its memory. It begins compactions,
 * but never refuses a watch, and it logs only a compaction to its current revision as done. It can add a learner.
 */
export function smallEtcd(bug?: Bug): Machine<ProgramTypes> {
  const write = walWriter();
  const keys = new Map<string, { key: string; createRevision: number; version: number }>();
  const events: object[] = [];
  const watches = new Set<string>();
  const members: unknown[] = [{ peerUrls: ["http://m1:2380"] }];
  let term = 0;
  let index = 0;
  let revision = 1;
  const printed: string[] = [];
  const effects: Effect<ProgramTypes>[] = [];
  const persist = (record: DiskRecord) => effects.push({ kind: "persist", record, sync: false });
  const apply = (base64 = "", type = 0) => {
    const record = write("Entry", { term, index: ++index, data: { base64 } });
    if (bug !== "loses its log") persist(record);
    printed.push(APPLY_PREFIX + JSON.stringify({ Type: type, Term: term, Index: index, Data: base64 }));
  };
  const applyCommand = (command: object) =>
    apply(Buffer.concat([encode("Envelope", { header: {} }), encode("Command", command)]).toString("base64"));
  const reply = (id: string, method: string, fields: object) => {
    const body = JSON.stringify(
      ETCD_METHODS(method).decode(encode(`${method}Response`, { header: { revision }, ...fields })),
    );
    effects.push({
      kind: "reply",
      id,
      response: { status: 200, body, ...(method === "Watch" ? { isPartial: true } : { code: "OK" }) },
    });
  };
  const finish = () => {
    const view = {
      exports: {},
      seen: null,
      exitCode: bug === "panics" && term > 1 ? 2 : null,
      printed: printed.splice(0),
    };
    return { state: createProgramState(view, { status: {} } as never, ""), effects: effects.splice(0) };
  };
  return {
    disk: nodeProgram.disk,
    boot() {
      if (++term === 1) persist(WAL_FILE);
      if (bug === "loses its keys") keys.clear();
      if (bug === "loses its revision") revision = 1;
      apply();
      if (bug === "reuses an index" && term > 1) printed.push(APPLY_PREFIX + JSON.stringify({ Term: term, Index: 1 }));
      apply();
      printed.push(`1 became leader at term ${term}`);
      return finish();
    },
    step(_state, input) {
      if (input.kind !== "request" || !("grpc" in input.body)) return finish();
      const { id } = input;
      const { grpc, body } = input.body;
      ETCD_METHODS(grpc!).encode(body);
      if (grpc === "Watch") {
        watches.add(id);
        reply(id, grpc, { created: true });
        if (bug === "reports progress too early") reply(id, grpc, {});
        if ((body as { create: WatchCreate }).create.startRevision === 1) reply(id, grpc, { events });
      } else if (grpc === "Range")
        reply(id, grpc, { kvs: [...keys.keys()].sort().map((key) => keys.get(key)), count: keys.size });
      else if (grpc === "MemberList") reply(id, grpc, { members });
      else if (grpc === "MemberAdd") {
        const context = { peerURLs: (body as { peerUrls: string[] }).peerUrls };
        if (bug !== "drops a change") apply(confChange("addLearnerNode", "1", context).toString("base64"), 1);
        if (bug !== "forgets a member") members.push(body);
        reply(id, grpc, { members });
      } else if (grpc === "Compact") {
        applyCommand({ compact: body });
        if ((body as { revision: number }).revision === revision)
          printed.push(JSON.stringify({ msg: "compact tree index", revision }));
      } else if (bug === "refuses a valid put") {
        applyCommand({ put: body });
        const response = { status: 404, code: "NOT_FOUND", body: "etcdserver: requested lease not found" };
        effects.push({ kind: "reply", id, response });
      } else {
        applyCommand({ put: body });
        const { key, value } = body as { key: string; value: string };
        const { createRevision = revision + 1, version = 0 } = keys.get(key) ?? {};
        const stored = bug === "stores another value" ? "other" : value;
        const kv = { key, value: stored, createRevision, modRevision: ++revision, version: version + 1 };
        keys.set(key, kv);
        events.push({ kv });
        reply(id, "Put", {});
        // Like etcd, the member writes to its backend after it has answered.
        persist({ op: "write", node: 3, at: 0, text: value, serial: index } as DiskRecord);
        if (bug !== "skips an event" || revision > 2)
          for (const watch of watches) reply(watch, "Watch", { events: [{ kv }] });
      }
      return finish();
    },
  };
}
