import { API_RULES, type ApiServerConfig, apiServerConfig, apiServerOf } from "../../../../models/apiserver/index.ts";
import { ServerWorld } from "../../../../models/apiserver/testing/world.ts";
import { listRequest } from "../../../../models/machinery/client/requests.ts";
import { hashKey } from "../../../../models/machinery/tokens.ts";
import { userNamed } from "../../../../models/machinery/users.ts";
import { raftRules } from "../../../../models/raft/index.ts";
import { storeMember } from "../../../../models/store/index.ts";
import { testConfig } from "../../../../models/store/testing/cluster.ts";
import { rulesWithCel } from "./admission-rules.ts";
import type { AuthContext } from "./auth/context.ts";
import { cachedObjects } from "./auth/readers.ts";
import { customResources, type HttpRequest, parseApiRequest, toHttpResponse } from "./index.ts";

// biome-ignore lint/suspicious/noExplicitAny: answers are looked at as they come
type Loose = any;

export interface TestAnswer {
  readonly code: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Loose;
}

const PATCHES: Readonly<Record<string, string>> = {
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
};

const SERVER = apiServerOf({ ...API_RULES, ...rulesWithCel(false) });

/** A modelled API server that tests call with HTTP requests, without sockets. */
export class TestApi {
  readonly world = new ServerWorld();

  /** @param config of the API server */
  constructor(config: Partial<ApiServerConfig> = {}) {
    this.world.start("m1", storeMember(raftRules), testConfig("m1", ["m1"], { watchWindow: 1000, txnOpsMax: 128 }));
    this.world.start("a", SERVER, apiServerConfig("a", ["m1"], config));
    this.world.advance(5_000_000);
  }

  /** Returns the context for authenticating requests. Returns undefined if all clients are administrators. */
  protected auth(): AuthContext | undefined {
    return undefined;
  }

  /** @param method `GET`, `POST`, …, or the type of a patch: `merge`, `strategic`, `json`, `apply` */
  ask(method: string, url: string, body?: unknown, headers: HttpRequest["headers"] = {}): TestAnswer {
    const type = PATCHES[method];
    const request = {
      method: type === undefined ? method : "PATCH",
      url,
      headers: { "content-type": type ?? "application/json", "user-agent": "test/1", ...headers },
      body:
        body === undefined
          ? ""
          : Buffer.from(typeof body === "string" ? body : JSON.stringify(body)).toString("latin1"),
    };
    // The controllers of the server do what the last request has left for them.
    this.world.advance(0);
    const definitions = this.world.call("a", listRequest("customresourcedefinitions.apiextensions.k8s.io"));
    const asked = parseApiRequest(
      request,
      definitions.kind === "list" ? customResources(definitions.items) : [],
      this.auth(),
    );
    if (asked.kind === "watch") throw new Error("a watch has no answer");
    const response =
      asked.kind === "answered"
        ? asked.response
        : toHttpResponse(asked, this.world.call("a", asked.request), 3_600_000_000);
    const isJson = response.headers["content-type"]?.startsWith("application/json");
    return {
      code: response.status,
      headers: response.headers,
      body: isJson ? JSON.parse(response.body) : response.body,
    };
  }
}

const TOKEN = "administrator";

/**
 * A test API server that authenticates and authorises its clients, and has the default admission plugins and objects.
 * Requests come from `admin` unless their headers say otherwise.
 */
export class SecuredApi extends TestApi {
  /** The wall-clock time against which the expiry of tokens is checked. */
  wallUs = 0;

  constructor(config: Partial<ApiServerConfig> = {}) {
    super({ disableAdmissionPlugins: [], defaultObjects: { authority: "PEM" }, ...config });
  }

  override ask(method: string, url: string, body?: unknown, headers: HttpRequest["headers"] = {}): TestAnswer {
    return super.ask(method, url, body, { authorization: `Bearer ${TOKEN}`, ...headers });
  }

  protected override auth(): AuthContext {
    return {
      objects: cachedObjects(this.world.server("a")),
      wallUs: this.wallUs,
      key: hashKey("test"),
      staticUser: (token) => (token === TOKEN ? userNamed("admin") : null),
    };
  }
}
