import { constants, inflateSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import type { KubeObject, Pod } from "../../../../../models/machinery/kinds/index.ts";
import { endpointsAt } from "./addresses.ts";
import { type Line, logOf, type RunAnswers } from "./answers.ts";
import { type Command, upgrade } from "./exec-protocols.ts";
import { ServiceState } from "./service-state.ts";

test("a log without an answer is empty, and is recorded", () => {
  const pod = { spec: { containers: [{ name: "scan" }] } } as unknown as Pod;
  const answers: RunAnswers = {
    logs: ({ container }) => (container === "scan" ? "[]" : undefined),
    state: new ServiceState(),
    unanswered: new Set(),
  };
  expect(["", "other"].map((name) => logOf(pod, name, { answers } as Line))).toEqual(["[]", ""]);
  expect([...answers.unanswered]).toEqual([expect.stringMatching(/container other .* the option logs$/)]);
});

describe("exec", () => {
  const command: Command = {
    channels: ["stdin", "stdout", "error"],
    run: (stdin) => ({ stdout: stdin.toUpperCase(), stderr: "not asked for", error: "{}" }),
  };

  /** The head of the answer, and what follows it. The client's bytes arrive one by one. */
  function exchange(headers: Record<string, string>, sent: string) {
    let written = "";
    const write = (bytes: string) => {
      written += bytes;
    };
    let stream = upgrade({ method: "POST", url: "", headers, body: "" }, command, { write } as Line);
    for (const byte of sent) stream = stream!(byte, { write } as Line);
    return written.split("\r\n\r\n") as [string, string];
  }

  test("over SPDY, each stream gets a reply, and the command runs at the end of its input", () => {
    const open = (id: string) => `\x80\x03\0\x01\0\0\0\x0a\0\0\0${id}\0\0\0\0\0\0`;
    const input = "\0\0\0\x03\0\0\0\x01h\0\0\0\x03\x01\0\0\x01i";
    const [head, frames] = exchange({ upgrade: "SPDY/3.1" }, open("\x01") + open("\x03") + open("\x05") + input);
    expect(head).toContain("X-Stream-Protocol-Version: v4.channel.k8s.io");
    const [, ...replies] = frames.split("\x80\x03\0\x02");
    const blocks = replies.map((reply) => reply.slice(8, 4 + reply.charCodeAt(3))).join("");
    const headers = inflateSync(Buffer.from(blocks, "latin1"), { finishFlush: constants.Z_SYNC_FLUSH });
    expect(headers).toEqual(Buffer.alloc(3 * 4));
    expect(frames).toContain("\0\0\0\x05\x01\0\0\x02HI\0\0\0\x03\x01\0\0\0\0\0\0\x01\x01\0\0\x02{}");
  });

  test("over a WebSocket, version 5 ends the input", () => {
    // The key and its answer are the example of RFC 6455.
    const key = { "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==" };
    const headers = { upgrade: "websocket", "sec-websocket-protocol": "v5.channel.k8s.io", ...key };
    const [head, frames] = exchange(headers, "\x82\x83\x01\x01\x01\x01\x01ih\x82\x82\0\0\0\0\xff\0");
    expect(head).toContain("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
    expect(frames).toBe("\x82\x03\x01HI\x82\x03\x03{}\x88\x02\x03\xe8");
  });
});

describe("addresses", () => {
  const pod = (name: string, podIP: string, ready: string) => ({
    metadata: { name, namespace: "shop", labels: { app: "db" } },
    spec: { hostname: name, containers: [{ ports: [{ name: "sql", containerPort: 5432 }] }] },
    status: { phase: "Running", podIP, conditions: [{ type: "Ready", status: ready }] },
  });
  const service = (name: string, spec: object) => ({
    metadata: { name, namespace: "shop" },
    spec: { selector: { app: "db" }, ...spec },
  });
  const stored = {
    namespaces: [{ metadata: { name: "shop" } }],
    pods: [pod("db-0", "10.244.0.2", "True"), pod("db-1", "10.244.0.3", "False")],
    services: [
      service("db", { clusterIP: "10.96.0.9", ports: [{ port: 80, targetPort: "sql" }] }),
      service("all", { clusterIP: "None", publishNotReadyAddresses: true }),
    ],
  } as unknown as Record<string, readonly KubeObject[]>;
  const objects: Line["objects"] = {
    list: (resource) => stored[resource]!,
    get: (resource, _namespace, name) => stored[resource]!.find(({ metadata }) => metadata.name === name) ?? null,
  };

  test.each([
    ["db", ["db-0:5432"]],
    ["db.shop.svc.cluster.local.", ["db-0:5432"]],
    ["10.96.0.9", ["db-0:5432"]],
    ["all.shop", ["db-0:80", "db-1:80"]],
    ["db-1.all.shop.svc", ["db-1:80"]],
    ["db-1.all", ["db-1:80"]],
    ["10-244-0-3.shop.pod.cluster.local", ["db-1:80"]],
    ["10.244.0.4", []],
    ["other.shop.svc", []],
    ["example.com", undefined],
    ["192.0.2.1", undefined],
  ])("%s leads to %j", (host, expected) => {
    const found = endpointsAt(objects, host, 80, "shop");
    expect(found?.map(({ pod, port }) => `${pod.metadata.name}:${port}`)).toEqual(expected);
  });
});
