import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { createTlsIdentity } from "./certificates.ts";
import { callWebhook } from "./webhooks.ts";

test("a webhook is called as envtest describes it: by its own certificate, and with two slashes", async () => {
  const { cert, key } = await createTlsIdentity();
  const server = createServer({ cert, key }, ({ url }, response) => response.end(JSON.stringify({ url })));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const call = { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}//mutate`, timeoutSeconds: 5 };
  const caBundle = Buffer.from(cert).toString("base64");
  const trusted = await callWebhook({ ...call, caBundle } as never, {});
  const unknown = await callWebhook(call as never, {});
  server.close();
  expect(trusted).toEqual({ kind: "answered", review: { url: "/mutate?timeout=5s" } });
  expect(unknown).toMatchObject({ kind: "failed", message: expect.stringContaining("certificate") });
});
