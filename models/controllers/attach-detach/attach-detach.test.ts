import { describe, expect, test } from "vitest";
import { ATTACHMENTS, type VolumeAttachment } from "../../machinery/attachments.ts";
import type { KubeObject, Node, Pod } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { attachDetach } from "./index.ts";

const MINUTE = 60_000_000;

const node = (name: string, ready: string, taints: readonly object[] = [], volumesInUse = ["default/data"]): Node =>
  ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name },
    spec: { taints },
    status: { conditions: [{ type: "Ready", status: ready }], volumesInUse },
  }) as Node;
const OUT_OF_SERVICE = [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }];

const pod = (name: string, nodeName: string, more: object = {}): Pod =>
  ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", ...more },
    spec: { nodeName, containers: [], volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }] },
    status: { phase: "Running", containerStatuses: [{ name: "c", state: { running: {} } }] },
  }) as unknown as Pod;

function harness(accessMode = "ReadWriteOnce", source: object = { csi: { driver: "csi.example.com" } }) {
  const made = new ControllerHarness(attachDetach, { attachlessDrivers: ["nfs.example.com"] });
  const claimRef = { namespace: "default", name: "data", uid: "claim" };
  const spec = { accessModes: [accessMode], ...source, claimRef };
  made.api.put({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "disk" },
    spec,
  } as unknown as KubeObject);
  const metadata = claimRef;
  made.api.put({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata,
    spec: { volumeName: "disk" },
  } as KubeObject);
  for (const name of ["a", "b"]) made.api.put(node(name, "True"));
  made.api.put(pod("old", "a"));
  driven(made);
  return made;
}
/** Lets the driver attach and detach. */
function driven(d: Pick<ReturnType<typeof harness>, "settle" | "advance">) {
  for (let i = 0; i < 4; i++) {
    d.settle();
    d.advance(5_000_000);
  }
  d.settle();
}
const attached = (d: ReturnType<typeof harness>) =>
  d.api
    .list<VolumeAttachment>(ATTACHMENTS)
    .filter(({ status }) => status?.attached === true)
    .map(({ spec }) => spec.nodeName);

describe("a volume", () => {
  test("is not attached for a new claim that has the name of its former one", () => {
    const d = harness();
    const metadata = { namespace: "default", name: "data", uid: "successor" };
    d.api.remove("persistentvolumeclaims", "default/data");
    d.api.put({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: {} } as KubeObject);
    d.api.put(node("a", "True", [], []));
    driven(d);
    expect(attached(d)).toEqual([]);
  });

  test("is attached to one node, and moves when a ready node has unmounted it", () => {
    const d = harness();
    expect(attached(d)).toEqual(["a"]);
    d.api.put(pod("new", "b"));
    driven(d);
    expect(attached(d)).toEqual(["a"]);
    d.api.remove("pods", "default/old");
    driven(d);
    d.advance(60 * MINUTE);
    driven(d);
    expect(attached(d), "the node still uses it").toEqual(["a"]);
    d.api.put(node("a", "True", [], []));
    driven(d);
    expect(attached(d)).toEqual(["b"]);
  });

  test("stays at a node that has mounted it, even if the cache does not show that yet", () => {
    const d = harness();
    d.api.put(node("a", "True", [], []));
    d.settle();
    d.api.put(node("a", "True"));
    d.api.remove("pods", "default/old");
    d.deliver("pods");
    expect(d.run("disk").kind).toBe("retry");
    expect(d.requests.at(-1)).toMatchObject({ verb: "get", resource: "nodes", name: "a" });
  });

  test("leaves its node when a list shows another claim in the place of its own", () => {
    const d = harness();
    d.api.put(node("a", "True", [], []));
    d.settle();
    const metadata = { namespace: "default", name: "data", uid: "successor" };
    d.api.remove("persistentvolumeclaims", "default/data");
    d.api.put({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: {} } as KubeObject);
    driven(d);
    expect(attached(d)).toEqual([]);
  });

  test("takes its time: the driver detaches it for 5 s, and attaches it for 5 s", () => {
    const d = harness();
    d.api.remove("pods", "default/old");
    d.api.put(node("a", "True", [], []));
    d.api.put(pod("new", "b"));
    const seen = [4.9, 0.2, 4.7, 0.4].map((seconds) => {
      d.settle();
      d.advance(seconds * 1_000_000);
      d.settle();
      return d.api
        .list<VolumeAttachment>(ATTACHMENTS)
        .map(({ spec, status }) => `${spec.nodeName} ${status?.attached}`);
    });
    expect(seen).toEqual([["a true"], ["b undefined"], ["b undefined"], ["b true"]]);
  });

  test("for many nodes is attached to all of them", () => {
    const d = harness("ReadWriteMany");
    d.api.put(pod("new", "b"));
    driven(d);
    expect(attached(d).toSorted()).toEqual(["a", "b"]);
  });

  test.each([
    [{ csi: { driver: "nfs.example.com" } }, ["a", "b"]],
    [{ nfs: {} }, ["a", "b"]],
    [{ iscsi: {} }, ["a"]],
    [{ fc: {} }, ["a"]],
  ])("from %j with ReadWriteOnce can be used on %j", (source, nodes) => {
    const d = harness("ReadWriteOnce", source);
    d.api.put(pod("new", "b"));
    driven(d);
    expect(attached(d).toSorted()).toEqual(nodes);
  });

  test.each([
    [[], ["b"]],
    [["default/data"], ["a"]],
  ])("whose deleted node last used %j is soon at %j", (inUse, nodes) => {
    const d = harness();
    d.api.put(node("a", "Unknown", [], inUse));
    driven(d);
    d.api.remove("nodes", "a");
    driven(d);
    d.api.remove("pods", "default/old");
    d.api.put(pod("new", "b"));
    driven(d);
    expect(attached(d)).toEqual(nodes);
  });

  test("stays at a lost node while its pod is there, and for six minutes after that", () => {
    const d = harness();
    d.api.put(node("a", "Unknown"));
    d.api.put(pod("old", "a", { deletionTimestamp: "2026-01-01T00:00:00Z" }));
    d.api.put(pod("new", "b"));
    driven(d);
    d.advance(60 * MINUTE);
    driven(d);
    expect(attached(d)).toEqual(["a"]);
    d.api.remove("pods", "default/old");
    driven(d);
    d.advance(5 * MINUTE);
    driven(d);
    expect(attached(d)).toEqual(["a"]);
    d.advance(1 * MINUTE);
    driven(d);
    expect(attached(d)).toEqual(["b"]);
  });

  test("leaves a node at once that is said to be out of service", () => {
    const d = harness();
    d.api.put(node("a", "Unknown", OUT_OF_SERVICE));
    d.api.remove("pods", "default/old");
    d.api.put(pod("new", "b"));
    driven(d);
    expect(attached(d)).toEqual(["b"]);
  });
});
