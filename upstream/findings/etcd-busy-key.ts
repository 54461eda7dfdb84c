/** A native etcd with a key that is written constantly, for the scripts about races in the creation of a watch. */
import { type ClientHttp2Session, connect } from "node:http2";
import protobuf from "protobufjs";
import { ControlPlane } from "../control-plane.ts";

const WRITERS = 8;
const STREAMS = 8;
export const WATCHES_PER_STREAM = 20;
const PREFIX_BYTES = 5;
export const key = Buffer.from("k");

/** The fields of etcd's rpc.proto that the scripts use. */
const { root } = protobuf.parse(`syntax = "proto3";
  message KeyValue { int32 modRevision = 3; }
  message PutRequest { bytes key = 1; }
  message PutResponse {}
  message RangeRequest { bytes key = 1; int32 revision = 4; }
  message RangeResponse { repeated KeyValue kvs = 2; }
  message Create { bytes key = 1; bool prevKv = 6; }
  message WatchRequest { Create create = 1; }
  message Event { KeyValue kv = 2; KeyValue prevKv = 3; }
  message Header { int32 revision = 3; }
  message WatchResponse { Header header = 1; int32 watchId = 2; bool created = 3; repeated Event events = 11; }`);

interface Answer {
  readonly kvs: readonly object[];
  readonly header: { readonly revision: number };
  readonly watchId: number;
  readonly created: boolean;
  readonly events: readonly { readonly kv: { readonly modRevision: number }; readonly prevKv: object | null }[];
}

/** Sends a request `times` times on one gRPC stream, and yields the answers. */
export async function* call(
  session: ClientHttp2Session,
  path: string,
  request: object,
  times = 1,
): AsyncGenerator<Answer> {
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

/**
 * Starts etcd from the command's arguments `BINARIES [SECONDS]`, and calls `watchOnce` until the time is over.
 *
 * @param watchOnce opens one stream with `WATCHES_PER_STREAM` watches of the key, which already exists
 * @returns the number of watches
 */
export async function watchBusyKey(watchOnce: (session: ClientHttp2Session) => Promise<void>): Promise<number> {
  const plane = new ControlPlane(process.argv[2]!);
  try {
    const session = connect(await plane.startEtcd({ "unsafe-no-fsync": "false" }));
    const endMs = performance.now() + 1000 * Number(process.argv[3] ?? 60);
    let watches = 0;
    let isWatching = true;
    const put = async () => {
      for await (const _ of call(session, "KV/Put", { key }));
    };
    const write = async () => {
      while (isWatching) await put();
    };
    const watch = async () => {
      for (; performance.now() < endMs; watches += WATCHES_PER_STREAM) await watchOnce(session);
    };
    await put();
    const writers = Array.from({ length: WRITERS }, write);
    await Promise.all(Array.from({ length: STREAMS }, watch));
    isWatching = false;
    await Promise.all(writers);
    session.destroy();
    return watches;
  } finally {
    await plane.stop();
  }
}
