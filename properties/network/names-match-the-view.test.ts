import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { namesMatchTheView } from "./names-match-the-view.ts";
import { service, slice } from "./testing.ts";
import { cachesOf, receiving } from "./view-testing.ts";

const WEB = "web.default.svc.cluster.local";

/** The service `web` has this address and one ready endpoint. The server answers with a code, or with one value. */
function violationOf(clusterIP: string, type: string, name: string, answer: string, synced = true) {
  const objects = [
    objectOf("Namespace", "default"),
    service("web", { clusterIP }),
    slice(["10.0.0.1", "ready"], ["10.0.0.2", "leaving"]),
  ];
  const state = { kind: "dns", config: { domain: "cluster.local" }, api: cachesOf(objects, synced) };
  const isCode = /^[A-Z]+$/.test(answer);
  const result = isCode ? { code: answer, records: [] } : { code: "NOERROR", records: [{ type, value: answer }] };
  return new ClusterHarness(namesMatchTheView, ["dns-1"], { "dns-1": state })
    .step("dns-1", {}, receiving({ kind: "dnsQuery", name, type }))
    .send("dns-1", "client-1", { kind: "dnsAnswer", result } as Loose)
    .step("dns-1", {}).violated;
}

test.each([
  ["10.96.0.9", "A", WEB, "10.96.0.9", "10.0.0.1"],
  ["10.96.0.9", "AAAA", WEB, "NOERROR", "NXDOMAIN"],
  ["10.96.0.9", "SRV", WEB, `0 100 80 ${WEB}`, `0 100 8080 ${WEB}`],
  ["10.96.0.9", "PTR", "9.0.96.10.in-addr.arpa", WEB, "NXDOMAIN"],
  ["None", "A", WEB, "10.0.0.1", "10.0.0.2"],
  ["None", "A", `10-0-0-2.${WEB}`, "NXDOMAIN", "10.0.0.2"],
])("with the address %s, %s %s is %s, and not %s", (clusterIP, type, name, right, wrong) => {
  expect(violationOf(clusterIP, type, name, right)).toBeNull();
  expect(violationOf(clusterIP, type, name, wrong)).toMatch(`answers ${type} ${name} with`);
});

test("a server without its lists fails", () => {
  expect(violationOf("None", "A", WEB, "SERVFAIL", false)).toBeNull();
  expect(violationOf("None", "A", WEB, "NXDOMAIN", false)).toMatch('records: expected "SERVFAIL", got "NXDOMAIN"');
});
