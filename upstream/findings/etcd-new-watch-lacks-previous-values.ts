/**
 * Opens watches with `prev_kv` on a key that is written constantly, and counts the events that lack it:
 * npx tsx upstream/findings/etcd-new-watch-lacks-previous-values.ts BINARIES [SECONDS]
 */
import { type ClientHttp2Session, connect } from "node:http2";
import protobuf from "protobufjs";
import { ControlPlane } from "../control-plane.ts";

const [WRITERS, STREAMS, WATCHES_PER_STREAM] = [8, 8, 20];
const PREFIX_BYTES = 5;
const key = Buffer.from("k");

/** The fields of etcd's rpc.proto that this script uses. */
const { root } = protobuf.parse(`syntax = "proto3";
  message KeyValue { int32 modRevision = 3; }
  message PutRequest { bytes key = 1; }
  message PutResponse {}
  message RangeRequest { bytes key = 1; int32 revision = 4; }
  message RangeResponse { repeated KeyValue kvs = 2; }
  message Create { bytes key = 1; bool prevKv = 6; }
  message WatchRequest { Create create = 1; }
  message Event { KeyValue kv = 2; KeyValue prevKv = 3; }
  message WatchResponse { int32 watchId = 2; repeated Event events = 11; }`);

interface Answer {
  readonly kvs: readonly object[];
  readonly watchId: number;
  readonly events: readonly { readonly kv: { readonly modRevision: number }; readonly prevKv: object | null }[];
}

/** Sends a request `times` times on one gRPC stream, and yields the answers. */
async function* call(session: ClientHttp2Session, path: string, request: object, times = 1): AsyncGenerator<Answer> {
  const [asked, answered] = ["Request", "Response"].map((suffix) => root.lookupType(path.split("/")[1] + suffix));
  const stream = session.request({
    ":method": "POST",
    ":path": `/etcdserverpb.${path}`,
    "content-type": "application/grpc",
  });
  const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), asked!.encode(request).finish()]);
  frame.writeUInt32BE(frame.length - PREFIX_BYTES, 1);
  stream.end(Buffer.alloc(frame.length * times, frame));
  let rest = Buffer.alloc(0);
  for await (const chunk of stream) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= PREFIX_BYTES && rest.length >= PREFIX_BYTES + rest.readUInt32BE(1)) {
      const end = PREFIX_BYTES + rest.readUInt32BE(1);
      yield answered!.decode(rest.subarray(PREFIX_BYTES, end)) as unknown as Answer;
      rest = rest.subarray(end);
    }
  }
}

const plane = new ControlPlane(process.argv[2]!);
try {
  const session = connect(await plane.startEtcd({ "unsafe-no-fsync": "false" }));
  const endMs = performance.now() + 1000 * Number(process.argv[3] ?? 60);
  let [watches, incomplete, isWatching] = [0, 0, true];
  const put = async () => {
    for await (const _ of call(session, "KV/Put", { key }));
  };
  const write = async () => {
    while (isWatching) await put();
  };
  const watch = async () => {
    for (; performance.now() < endMs; watches += WATCHES_PER_STREAM) {
      const counts = new Map<number, number>();
      const answers = call(session, "Watch/Watch", { create: { key, prevKv: true } }, WATCHES_PER_STREAM);
      for await (const { watchId, events } of answers) {
        for (const { kv, prevKv } of events) {
          counts.set(watchId, (counts.get(watchId) ?? 0) + 1);
          if (prevKv !== null) continue;
          incomplete++;
          const revision = kv.modRevision - 1;
          for await (const { kvs } of call(session, "KV/Range", { key, revision }))
            console.log(
              `event ${counts.get(watchId)} of a watch has NO prev_kv; a read at its previous revision ${revision} finds ${kvs.length} key`,
            );
        }
        if (counts.size === WATCHES_PER_STREAM) break;
      }
    }
  };
  // The key exists before the first watch, so every event has a previous value.
  await put();
  const writers = Array.from({ length: WRITERS }, write);
  await Promise.all(Array.from({ length: STREAMS }, watch));
  isWatching = false;
  await Promise.all(writers);
  session.destroy();
  console.log(`${watches} watches; events without prev_kv: ${incomplete}`);
} finally {
  await plane.stop();
}
