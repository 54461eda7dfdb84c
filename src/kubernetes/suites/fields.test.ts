import { describe, expect, test } from "vitest";
import { sampleArbitrary } from "../../engine/harness/suite/fast-check.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { raftSuite } from "../../raft-suites/raft/suite.ts";
import { storeSuite } from "../../raft-suites/store/suite.ts";
import { controlPlaneSuite } from "./control-plane/suite.ts";

/** The field names that a change at a path must report. The path begins with the kind of the state, if it has one. */
const CASES = {
  raft: {
    role: "role",
    currentTerm: "currentTerm",
    votedFor: "votedFor",
    log: "log",
    commitIndex: "commitIndex",
    lastApplied: "lastApplied",
    application: "application",
    configurations: "configurations",
    leader: "leader",
  },
  store: {
    "member.raft.role": "role",
    "member.raft.leader": "leader",
    "member.server.other": "server",
    "member.server.waits": "server waits",
    "member.server.reads": "server reads",
    "member.server.lessor": "server lessor",
    "member.server.watchers": "server watchers",
    "client.sessions": "sessions",
    "client.watches": "watches",
  },
  "control-plane": {
    "member.raft.application": "application",
    "member.raft.log": "log",
    "apiServer.caches": "caches",
    "controllerManager.api.informers": "informers",
    "controllerManager.slots": "slots",
    "controllerManager.election": "election",
    "scheduler.api.informers": "informers",
    "scheduler.election": "election",
    "scheduler.lastDecision": "decision",
    "scheduler.cache": "scheduling",
    "scheduler.queue": "scheduling",
    "scheduler.attempt": "scheduling",
    "scheduler.bindings": "scheduling",
    "scheduler.waiting": "scheduling",
    "kubelet.api.informers": "informers",
    "kubelet.workers": "workers",
    "kubelet.reports": "reports",
    "runtime.containers": "containers",
    "kubectl.sessions": "sessions",
    "proxy.api.informers": "informers",
    "proxy.kernel": "kernel",
    "proxy.syncs": "kernel",
    "dns.api.informers": "informers",
    "trafficClient.results": "results",
  },
} as const;

/** As much of a state as is compared. */
const PARTS = { raft: {}, server: {}, api: {} };

function withValue(state: Readonly<Record<string, unknown>>, [key, ...rest]: readonly string[], value: number): object {
  const inner = state[key!] as Readonly<Record<string, unknown>>;
  return { ...state, [key!]: rest.length === 0 ? value : withValue(inner, rest, value) };
}

const SUITES: readonly AnySuite[] = [raftSuite, storeSuite, controlPlaneSuite];

describe.each(SUITES)("observers of $name", (suite) => {
  const scenario = sampleArbitrary(suite.arbitrary(suite.profiles["smoke"]!), 1, 0);
  const { fields, changed } = suite.system(scenario);

  test.each(Object.entries(CASES[suite.name as keyof typeof CASES]))("a change of %s is one of %j", (path, names) => {
    const keys = path.split(".");
    const kind = suite === raftSuite ? undefined : keys.shift();
    const [before, after] = [1, 2].map((value) => withValue({ kind, ...PARTS }, keys, value));
    const bits = changed!(before, after);
    expect(fields!.filter((_, i) => (bits & (1 << i)) !== 0).join(" ")).toBe(names);
  });
});
