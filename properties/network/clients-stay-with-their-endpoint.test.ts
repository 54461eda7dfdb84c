import { describe, expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { clientsStayWithTheirEndpoint } from "./clients-stay-with-their-endpoint.ts";
import { EMPTY_KERNEL, flow, PROCESSES, rule, service, slice, synced } from "./testing.ts";

const A = "10.0.0.1";
const B = "10.0.0.2";
const UDP = { ports: [{ port: 80, protocol: "UDP" }] };
const STICKY = { ...UDP, sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 5 } } };

/** A client of `web` has come to A, and now comes from another port, so many seconds later, to B. */
class Client {
  readonly harness = new ClusterHarness(clientsStayWithTheirEndpoint, PROCESSES, EMPTY_KERNEL);

  constructor(spec: object = STICKY) {
    this.harness.put(service("web", spec)).put(slice([A, "ready"], [B, "ready"]));
    this.rules(A, B).comes(A, 0);
  }

  rules(...to: readonly string[]): this {
    synced(this.harness, [rule(to)]);
    return this;
  }

  comes(to: string, seconds: number, source = "10.0.1.1"): this {
    const one = flow(to);
    synced(this.harness, [rule([A, B])], {
      ...one,
      tuple: { ...one.tuple, source, sourcePort: 1000 + seconds },
      at: seconds * 1_000_000,
    });
    return this;
  }

  get violated(): string | null {
    return this.harness.violated;
  }
}

describe("a client of a service with affinity", () => {
  test("may change its endpoint when the time is over", () => {
    expect(new Client().comes(A, 4).comes(A, 8).comes(B, 13).violated).toBeNull();
  });

  test("must not change it before that, counted from its last connection", () => {
    expect(new Client().comes(B, 4).violated).toBe(
      "proxy-1 sends 10.0.1.1 to 10.0.0.2:8080, but it used 10.0.0.1:8080 of default/web less than 5 s ago",
    );
    expect(new Client().comes(A, 4).comes(B, 8).violated).toMatch(/but it used/);
  });

  test("may change it when the old one is or was gone", () => {
    expect(new Client().rules(B).rules(A, B).comes(B, 1).violated).toBeNull();
  });

  test("is recognized by its address", () => {
    expect(new Client().comes(B, 1, "10.0.1.2").violated).toBeNull();
  });

  test("may go anywhere after a crash of the node, or without affinity", () => {
    const crashed = new Client();
    crashed.harness.restart("proxy-1");
    expect(crashed.comes(B, 1).violated).toBeNull();
    expect(new Client(UDP).comes(B, 1).violated).toBeNull();
  });
});
