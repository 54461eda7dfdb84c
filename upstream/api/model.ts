import { apiServer, apiServerConfig } from "../../models/apiserver/index.ts";
import { ServerWorld } from "../../models/apiserver/testing/world.ts";
import { listRequest } from "../../models/machinery/client/requests.ts";
import { raftRules } from "../../models/raft/index.ts";
import { storeMember } from "../../models/store/index.ts";
import { testConfig } from "../../models/store/testing/cluster.ts";
import { createApiListener, customResources } from "../../src/kubernetes/cluster/http/index.ts";
import type { Answer, Request } from "./requests.ts";

/** How long a watch is followed: longer than any of `requests.yaml` lasts. */
const WATCH_US = 3_000_000;

/** An API server of the models that has just started. Returns a function that gives its answer to a request over http. */
export function startModel(): (request: Request) => Answer {
  const world = new ServerWorld();
  world.start("m1", storeMember(raftRules), testConfig("m1", ["m1"], { watchWindow: 1000 }));
  world.start("a", apiServer, apiServerConfig("a", ["m1"]));
  world.advance(5_000_000);
  const listener = createApiListener({
    call: (_http, request, answer) => answer(world.call("a", request)),
    watch(_http, request, watcher) {
      const seen = world.watch("a", request);
      if (seen.end === undefined) watcher.opened();
      world.advance(WATCH_US);
      if (seen.events.length > 0) watcher.events(seen.events);
      if (seen.end !== undefined) watcher.ended(seen.end);
      return () => {};
    },
    wallUs: () => world.now,
    custom() {
      const definitions = world.call("a", listRequest("customresourcedefinitions.apiextensions.k8s.io"));
      return definitions.kind === "list" ? customResources(definitions.items) : [];
    },
  });
  return ({ method, path, headers, body }) => {
    let status = 0;
    let text = "";
    let given: Readonly<Record<string, string>> = {};
    const incoming = {
      method,
      url: path,
      headers,
      setEncoding() {},
      on(event: "data" | "end", listen: (text: string) => void) {
        if (event === "end" || body !== "") listen(body);
      },
    };
    const outgoing = {
      writeHead(code: number, answered: Readonly<Record<string, string>>) {
        status = code;
        given = answered;
      },
      flushHeaders() {},
      write(part: string) {
        text += part;
      },
      end(part = "") {
        text += part;
      },
      destroy() {},
      on() {},
    };
    listener(incoming, outgoing);
    const { "content-type": type = "", warning } = given;
    return { status, type, ...(warning === undefined ? {} : { warning }), body: text };
  };
}
