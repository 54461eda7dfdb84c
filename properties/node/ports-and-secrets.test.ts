import { describe, expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { type Loose, objectOf } from "../cluster/testing.ts";
import { hostPortsAreExclusive } from "./host-ports-are-exclusive.ts";
import { KubeletHarness, spec } from "./kubelet/testing.ts";
import { podsWaitForTheirSecrets } from "./pods-wait-for-their-secrets.ts";

describe("host-ports-are-exclusive", () => {
  const ADMITS = "kubelet-1 admits pod default/late, although pod default/web has its host port";
  const REFUSES = "kubelet-1 refuses pod default/late, although its host ports are free";
  const REFUSED = { phase: "terminating", cause: "rejected", verdict: { reason: "NodePorts" } };
  const listening = (port: Loose = {}) => ({
    containers: [spec("main", { ports: [{ hostPort: 80, protocol: "TCP", ...port }] })],
  });
  const beside = (podSpec: Loose = listening(), checksHostPorts = true) =>
    new KubeletHarness(hostPortsAreExclusive, podSpec, { checksHostPorts });
  const arrives = (run: KubeletHarness, port: Loose = {}, fields: Loose = {}) =>
    run.pod({ spec: listening(port) }, fields, "late").violated;

  test("two running pods differ in port, protocol or address", () => {
    expect(arrives(beside())).toBe(ADMITS);
    expect(arrives(beside(), { hostPort: 81 })).toBeNull();
    expect(arrives(beside(), { protocol: "UDP" })).toBeNull();
    expect(arrives(beside(), { hostIP: "10.0.0.1" })).toBe(ADMITS);
    expect(arrives(beside(listening({ hostIP: "10.0.0.1" })), { hostIP: "10.0.0.1" })).toBe(ADMITS);
    expect(arrives(beside(listening({ hostIP: "10.0.0.2" })), { hostIP: "10.0.0.1" })).toBeNull();
    expect(arrives(beside(listening({ hostPort: 0 })), { hostPort: 0 })).toBeNull();
    expect(arrives(beside().worker({ phase: "terminated" }))).toBeNull();
    expect(arrives(beside(listening(), false))).toBeNull();
  });

  test("a sidecar holds its port, and another init container does not", () => {
    const [init] = listening().containers;
    expect(arrives(beside({ initContainers: [{ ...init, name: "init", restartPolicy: "Always" }] }))).toBe(ADMITS);
    expect(arrives(beside({ initContainers: [{ ...init, name: "init" }] }))).toBeNull();
  });

  test("a pod is refused only while another may hold its port", () => {
    expect(arrives(beside(), {}, REFUSED)).toBeNull();
    expect(arrives(beside(), { hostPort: 81 }, REFUSED)).toBe(REFUSES);
    expect(arrives(beside().worker({ phase: "terminated" }), {}, REFUSED)).toBe(REFUSES);
  });
});

describe("pods-wait-for-their-secrets", () => {
  const secret = (data: Loose) => objectOf("Secret", "login", { data });
  const harness = (podSpec: Loose, awaitsSecrets = true) =>
    new KubeletHarness(podsWaitForTheirSecrets, podSpec, { awaitsSecrets });

  test("a container is created only when an informer shows the keys of its variables", () => {
    const SAID = "kubelet-1 creates container main of pod default/web without secrets login";
    const reading = (optional = false) => ({
      containers: [spec("main", { env: [{ valueFrom: { secretKeyRef: { name: "login", key: "user", optional } } }] })],
    });
    const informed = (data: Loose) => {
      const run = harness(reading());
      const { api } = run.state;
      const objects = mapSet(emptyOrderedMap(), "default/login", secret(data));
      return run.step({ api: { ...api, informers: [...api.informers, { spec: { resource: "secrets" }, objects }] } });
    };
    const creates = (run: KubeletHarness) => run.ask("createContainer", { container: "main" }).violated;
    expect(creates(informed({ user: "" }))).toBeNull();
    expect(creates(informed({ other: "" }))).toBe(SAID);
    expect(creates(harness(reading()))).toBe(SAID);
    expect(creates(harness(reading(true)))).toBeNull();
    expect(creates(harness(reading(), false))).toBeNull();
  });

  test("a pod gets a sandbox only if the store has had the keys of its mounted volumes", () => {
    const SAID = "kubelet-1 starts pod default/web without secrets login";
    const volumes = [{ name: "files", secret: { secretName: "login", items: [{ key: "user" }] } }];
    const mounting = () => harness({ volumes, containers: [spec("main", { volumeMounts: [{ name: "files" }] })] });
    const starts = (run: KubeletHarness) => run.ask("runPodSandbox", {}).violated;
    expect(starts(mounting().put(secret({ user: "" })))).toBeNull();
    expect(starts(mounting().put(secret({ user: "" }), secret({})))).toBeNull();
    expect(starts(mounting().put(secret({ other: "" })))).toBe(SAID);
    expect(starts(mounting())).toBe(SAID);
    expect(starts(harness({ volumes }))).toBeNull();
  });
});
