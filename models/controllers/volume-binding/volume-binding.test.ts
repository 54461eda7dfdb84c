import { describe, expect, test } from "vitest";
import type { Pod, StorageClass } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { volumeBinding } from "./index.ts";
import type { Claim, Volume } from "./types.ts";

const claim = (name: string, spec: Partial<Claim["spec"]> = {}): Claim => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name, namespace: "default", finalizers: ["kubernetes.io/pvc-protection"] },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "5Gi" } }, ...spec },
});
const volume = (name: string, storage: string, spec: Partial<Volume["spec"]> = {}): Volume => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name, finalizers: ["kubernetes.io/pv-protection"] },
  spec: { capacity: { storage }, accessModes: ["ReadWriteOnce"], persistentVolumeReclaimPolicy: "Retain", ...spec },
});
const storageClass = (name: string, more: Partial<StorageClass> = {}): StorageClass => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner: "example.com/disk",
  ...more,
});
const pod = (name: string, claimName: string, nodeName = ""): Pod => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "default" },
  spec: {
    containers: [],
    ...(nodeName === "" ? {} : { nodeName }),
    volumes: [{ name: "v", persistentVolumeClaim: { claimName } }],
  },
});

function harness(...objects: readonly (Claim | Volume | StorageClass | Pod)[]) {
  const made = new ControllerHarness(volumeBinding);
  for (const object of objects) made.api.put(object);
  made.settle();
  return made;
}
type D = ReturnType<typeof harness>;
const volumes = (d: D) => d.api.list<Volume>("persistentvolumes");
const claimOf = (d: D, name = "data") => d.api.get<Claim>("persistentvolumeclaims", `default/${name}`);
const remove = (d: D, resource: string, namespace: string, name: string) =>
  d.api.call({ verb: "delete", resource, namespace, name, options: {} });

describe("volume binding", () => {
  test("a claim and the smallest volume that is large enough refer to each other", () => {
    const d = harness(volume("large", "20Gi"), volume("fits", "8Gi"), volume("small", "1Gi"));
    expect(volumes(d).map(({ status }) => status?.phase)).toEqual(["Available", "Available", "Available"]);
    d.api.put(claim("data"));
    d.settle();
    expect(claimOf(d)).toMatchObject({
      spec: { volumeName: "fits" },
      status: { phase: "Bound", capacity: { storage: "8Gi" } },
    });
    expect(d.api.get<Volume>("persistentvolumes", "fits")).toMatchObject({
      spec: { claimRef: { name: "data", uid: claimOf(d)!.metadata.uid } },
      status: { phase: "Bound" },
    });
    const before = d.requests.length;
    d.settle();
    expect(d.requests.length).toBe(before);
  });

  test.each([
    ["access mode", volume("v", "8Gi", { accessModes: ["ReadOnlyMany"] })],
    ["class", volume("v", "8Gi", { storageClassName: "other" })],
    ["volume mode", volume("v", "8Gi", { volumeMode: "Block" })],
    ["reserved for another", volume("v", "8Gi", { claimRef: { namespace: "default", name: "else" } })],
    [
      "access mode of a reserved volume",
      volume("v", "8Gi", { accessModes: ["ReadOnlyMany"], claimRef: { namespace: "default", name: "data" } }),
    ],
  ])("does not fit: %s", (_, one) => {
    const d = harness(one, claim("data"));
    expect(claimOf(d)?.status?.phase).toBe("Pending");
  });

  test("a volume with fewer access modes comes before a smaller one", () => {
    const d = harness(
      volume("large", "20Gi"),
      volume("both", "8Gi", { accessModes: ["ReadWriteOnce", "ReadOnlyMany"] }),
    );
    d.api.put(claim("data"));
    d.settle();
    expect(claimOf(d)?.spec.volumeName).toBe("large");
  });

  test("a claim does not get the volume that it names if that is being deleted", () => {
    const doomed = withMeta(volume("v", "8Gi"), { deletionTimestamp: timeOf(0), finalizers: ["example.com/hold"] });
    expect(claimOf(harness(doomed, claim("data", { volumeName: "v" })))?.status?.phase).toBe("Pending");
  });

  test("a bound claim gets its volume back if the reference is removed", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    d.api.edit<Volume>("persistentvolumes", "v", ({ spec: { claimRef: _, ...spec }, ...rest }) => ({ ...rest, spec }));
    d.settle();
    expect(volumes(d)[0]?.spec.claimRef?.name).toBe("data");
  });

  test("also if the informer never shows the version with the reference", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    const unbind = () => {
      d.api.edit<Volume>("persistentvolumes", "v", ({ spec: { claimRef: _, ...spec }, ...v }) => ({ ...v, spec }));
      d.show(...volumes(d));
    };
    unbind();
    d.run("claim:default/data");
    d.queue = [];
    unbind();
    expect(d.queue).toContain("claim:default/data");
  });

  test("only one of two claims gets the volume", () => {
    const d = harness(volume("v", "8Gi"));
    d.api.put(claim("a"));
    d.api.put(claim("b"));
    d.deliver();
    expect(d.run("claim:default/a")).toEqual({ kind: "done" });
    expect(d.run("claim:default/b")).toMatchObject({ kind: "retry" });
    d.deliver();
    d.run("claim:default/b");
    expect([claimOf(d, "a")?.status?.phase, claimOf(d, "b")?.status?.phase]).toEqual(["Bound", "Pending"]);
  });

  test("binding continues after a crash between any of the four writes", () => {
    for (let crash = 1; crash <= 4; crash++) {
      const d = harness(volume("v", "8Gi"));
      d.api.put(claim("data"));
      d.deliver();
      let asked = d.sync("claim:default/data");
      for (let i = 1; i < crash && "verb" in asked; i++) asked = d.answer(d.api.call(asked));
      if ("verb" in asked) d.api.call(asked);
      const next = new ControllerHarness(volumeBinding);
      Object.assign(next, { api: d.api });
      next.settle();
      expect(claimOf(next)).toMatchObject({ spec: { volumeName: "v" }, status: { phase: "Bound" } });
    }
  });

  test("a volume is provisioned once for a claim, and deleted with it", () => {
    const d = harness(storageClass("fast"), claim("data", { storageClassName: "fast" }));
    expect(volumes(d)).toHaveLength(1);
    expect(claimOf(d)?.status?.phase).toBe("Bound");
    remove(d, "persistentvolumeclaims", "default", "data");
    d.settle();
    expect(claimOf(d)).toBeNull();
    expect(volumes(d)).toEqual([]);
  });

  test("with Retain, the released volume stays", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    remove(d, "persistentvolumeclaims", "default", "data");
    d.settle();
    expect(volumes(d).map(({ status }) => status?.phase)).toEqual(["Released"]);
    d.api.put(claim("data"));
    d.settle();
    expect(claimOf(d)?.status?.phase).toBe("Pending");
  });

  test("a volume is released if its claim is replaced between two lists", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    d.api.remove("persistentvolumeclaims", "default/data");
    d.show(d.api.put(claim("data")));
    d.settle();
    expect(volumes(d)[0]?.status?.phase).toBe("Released");
  });

  test("a volume is unbound if its claim gets another one", () => {
    const d = harness(claim("data"));
    const claimRef = { namespace: "default", name: "data", uid: claimOf(d)!.metadata.uid! };
    for (const name of ["a", "b"]) d.api.put(volume(name, "8Gi", { claimRef }));
    d.deliver();
    for (const name of ["a", "b"]) d.run(`volume:${name}`);
    d.settle();
    expect(volumes(d).map(({ status }) => status?.phase)).toEqual(["Bound", "Available"]);
  });

  test("a claim no longer waits for a consumer when its class is deleted", () => {
    const spec = { storageClassName: "late" };
    const late = storageClass("late", { volumeBindingMode: "WaitForFirstConsumer" });
    const d = harness(late, volume("v", "8Gi", spec), claim("data", spec));
    d.api.remove("storageclasses", "late");
    d.settle();
    expect(claimOf(d)?.spec.volumeName).toBe("v");
  });

  test("a claim waits for its first consumer if its class says so", () => {
    const d = harness(
      storageClass("late", { volumeBindingMode: "WaitForFirstConsumer" }),
      claim("data", { storageClassName: "late" }),
      pod("p", "data"),
    );
    expect(claimOf(d)?.status?.phase).toBe("Pending");
    d.api.edit<Pod>("pods", "default/p", (one) => ({ ...one, spec: { ...one.spec, nodeName: "one" } }));
    d.settle();
    expect(claimOf(d)?.status?.phase).toBe("Bound");
  });

  test("a claim in use is deleted when its pod is gone", () => {
    const d = harness(volume("v", "8Gi"), claim("data"), pod("p", "data", "one"));
    remove(d, "persistentvolumeclaims", "default", "data");
    d.settle();
    expect(claimOf(d)).not.toBeNull();
    d.api.edit<Pod>("pods", "default/p", (one) => ({ ...one, status: { phase: "Succeeded" } }) as Pod);
    d.settle();
    expect(claimOf(d)).not.toBeNull();
    d.api.remove("pods", "default/p");
    d.settle();
    expect(claimOf(d)).toBeNull();
  });

  test("a claim whose volume is deleted is lost", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    d.api.remove("persistentvolumes", "v");
    d.settle();
    expect(claimOf(d)?.status?.phase).toBe("Lost");
  });

  test("a claim is lost only when its provisioned volume is gone, not while the cache lacks it", () => {
    const d = harness(storageClass("fast"), claim("data", { storageClassName: "fast" }));
    const [provisioned] = volumes(d);
    d.hide(provisioned!);
    expect(d.run("claim:default/data").kind).toBe("retry");
    expect(claimOf(d)?.status?.phase).toBe("Bound");
    d.api.remove("persistentvolumes", provisioned!.metadata.name);
    d.run("claim:default/data");
    expect(claimOf(d)?.status?.phase).toBe("Lost");
  });

  test("a claim that only the cache lacks keeps its volume", () => {
    const d = harness(volume("v", "8Gi"), claim("data"));
    const stored = claimOf(d)!;
    d.hide(stored);
    d.run("volume:v");
    expect(volumes(d)[0]!.status?.phase).toBe("Bound");
    d.api.edit<Claim>("persistentvolumeclaims", "default/data", (one) =>
      withMeta(one, { annotations: { ...one.metadata.annotations, seen: timeOf(d.wall) } }),
    );
    d.settle();
    expect(claimOf(d)?.status?.phase).toBe("Bound");
  });
});
