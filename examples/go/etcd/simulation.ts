// Three members of etcd itself. Clients use its JSON gateway, which calls the gRPC server in the same process.
import { casRegisterModel, eventually, fc, linearizable, simulate, withInput } from "seatrial";

const HOSTS = ["n1", "n2", "n3"];
const key = btoa("x");
const valueIn = (range?: { kvs?: { value: string }[] }) => range && (range.kvs ? atob(range.kvs[0]!.value) : null);

simulate("etcd", {
  program: new URL(".", import.meta.url),
  nodes: HOSTS.length,
  port: 2379,
  // etcd calls this at every start, but needs the result only if it has no URLs to advertise.
  allowUnsupported: ["the stub go.etcd.io/etcd/pkg/v3/netutil.GetDefaultHost"],
  env: (name) => ({
    ETCD_NAME: name,
    ETCD_UNSUPPORTED_ARCH: "wasm",
    ETCD_DATA_DIR: "/data/etcd",
    ETCD_INITIAL_CLUSTER: HOSTS.map((host) => `${host}=http://${host}:2380`).join(","),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${name}:2380`,
    ETCD_ADVERTISE_CLIENT_URLS: `http://${name}:2379`,
    ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380",
    ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379",
    ETCD_ELECTION_TIMEOUT: "500",
    // A run has few entries, so snapshots come early and leave a short log.
    ETCD_SNAPSHOT_COUNT: "10",
    ETCD_SNAPSHOT_CATCHUP_ENTRIES: "3",
    // Without a quota, etcd maps 10 GiB of its database.
    ETCD_QUOTA_BACKEND_BYTES: "2000000",
  }),
  client: withInput(fc.array(fc.constantFrom("read", "write", "cas"), { maxLength: 4 }), async (client, kinds) => {
    // A serializable read may be stale, which BUG=stale-reads shows.
    const serializable = process.env["BUG"] === "stale-reads";
    for (const [i, kind] of kinds.entries()) {
      const put = { key, value: btoa(`${client.n}.${i}`) };
      const { json } = await (kind === "write"
        ? client.post("/v3/kv/put", put)
        : client.post("/v3/kv/range", { key, serializable }));
      if (kind !== "cas" || json?.kvs === undefined) continue;
      const compare = [{ key, target: "VALUE", value: json.kvs[0].value }];
      await client.post("/v3/kv/txn", { compare, success: [{ requestPut: put }] });
    }
  }),
  probe: { method: "POST", path: "/v3/kv/range", body: { key } },
  properties: [
    linearizable(casRegisterModel, ({ request: { path, body }, answer }) => {
      if (path === "/v3/kv/range") return { kind: "read", value: valueIn(answer?.json) };
      if (path === "/v3/kv/put") return { kind: "write", value: atob((body as Written).value) };
      const { compare, success } = body as { compare: [Written]; success: [{ requestPut: Written }] };
      const ok = answer && answer.json.succeeded === true;
      return { kind: "cas", from: atob(compare[0].value), to: atob(success[0].requestPut.value), ok };
    }),
    eventually("all members have the same revisions", (nodes) => {
      const answers = nodes.map(({ state }) => state.seen);
      const keys = answers.map((seen) =>
        seen && "status" in seen && seen.status === 200 ? JSON.stringify(JSON.parse(seen.body).kvs) : null,
      );
      return keys.every((one) => one !== null && one === keys[0]) || `the members answer ${JSON.stringify(answers)}`;
    }),
  ],
});

interface Written {
  readonly value: string;
}
