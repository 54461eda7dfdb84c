/** Faults that change the leader of a cluster's store during a rollout. */

import { type Episode, onSend, outage } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import { type EpisodeContext, raftEpisodes } from "../../../../raft-suites/shared/episodes.ts";
import type { WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import type { Drawn } from "../draws.ts";
import {
  anyWorkload,
  type ClusterEpisode,
  drawEpisode,
  type EpisodeGenerator,
  kubectl,
  workloadRef,
} from "../episode.ts";
import { IMAGES } from "../workloads.ts";

/** The time of a write to the store. */
interface Write {
  readonly kind: "write";
  readonly atMs: number;
}

/** Faults among the members of the store, and writes. Their times count only relative to each other. */
type Failover = Episode<Write>;

const WRITES: EpisodeContext<Write>["asking"] = {
  write: (atMs) => ({ kind: "write", atMs }),
  read: null,
  transfer: null,
  demote: null,
};

/** The earliest start of a failover. Until about then, the cluster is still starting. */
const START_MS_MIN = 4000;

/**
 * Returns the generator of four groups of faults in the store. One is an episode of the suite `raft`, most of which
 * change the leader. The others aim at one kind of election or recovery each, because a campaign has too few cluster
 * runs to meet those by chance. Each group has its own quarter of the fault phase, because two at once would mostly
 * leave the store without a quorum.
 */
export function storeFailovers(electionTimeoutMs: number): EpisodeGenerator {
  return (context) => {
    const { chaosMs, cast } = context;
    const store = { members: cast.members, chaosMs, electionTimeoutMs, asking: WRITES };
    const kinds = [
      laggingCandidate(store),
      simultaneousCandidates(store),
      deathAtBackendCommit(store),
      fc.oneof(...raftEpisodes(store)),
    ];
    const everyMs = Math.floor(Math.max(0, chaosMs - START_MS_MIN) / kinds.length);
    return drawEpisode({
      plan: anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"),
      failovers: fc.shuffledSubarray(kinds, { minLength: kinds.length }).chain((order) => fc.tuple(...order)),
      rollouts: fc.tuple(...kinds.map(() => rollout)),
      firstMs: fc.integer({ min: START_MS_MIN, max: START_MS_MIN + Math.floor(everyMs / 3) }),
    }).map(({ plan, failovers, rollouts, firstMs }) => {
      const parts = failovers.map((failover, i) => duringRollout(failover, firstMs + i * everyMs, plan, rollouts[i]!));
      return { faults: parts.flatMap(({ faults }) => faults), workload: parts.flatMap(({ workload }) => workload) };
    });
  };
}

const rollout = fc.record({
  image: fc.constantFrom(IMAGES.v1, IMAGES.v2, IMAGES.slow),
  /** How long before the failover's first fault the image changes. */
  earlierMs: fc.constantFrom(5, 20, 200, 1000),
});

/** Moves a failover to its time, and sets the workload's image just before it. Each write changes a label. */
function duringRollout(
  { faults, workload }: Failover,
  startMs: number,
  plan: WorkloadPlan,
  { image, earlierMs }: Drawn<typeof rollout>,
): ClusterEpisode {
  const shiftMs = startMs - Math.min(...faults.map(({ atMs }) => atMs));
  const ref = workloadRef(plan);
  const writes = workload.map(({ atMs }) => atMs + shiftMs);
  return {
    faults: faults.map((fault) => ({ ...fault, atMs: fault.atMs + shiftMs })),
    workload: [
      kubectl.setImage(startMs - earlierMs, 0, ref, image),
      ...writes.map((atMs) => kubectl.label(atMs, 1, ref, { "changed-at": String(atMs) })),
    ],
  };
}

const failure = fc.constantFrom("kill", "crash", "partition", "pause");

/** A member misses some writes. Then the leader fails, and that member is the first to ask the others for their votes. */
function laggingCandidate({ members, electionTimeoutMs: timeout }: EpisodeContext<Write>): Arbitrary<Failover> {
  return fc
    .record({
      lagging: fc.constantFrom(...members),
      lagMs: fc.integer({ min: 100, max: timeout }),
      mode: failure,
      downMs: fc.integer({ min: 3 * timeout, max: 5 * timeout }),
    })
    .map(({ lagging, lagMs, mode, downMs }) => {
      const others = members.filter((member) => member !== lagging);
      return {
        faults: [
          ...others.map((from): Fault => ({ kind: "link", atMs: 0, from, to: lagging, loss: 1, durationMs: lagMs })),
          outage(mode, { atMs: lagMs }, "leader", downMs),
          ...heldBack("requestPreVote", others, [lagging], lagMs, 3 * timeout),
        ],
        workload: [WRITES.write(10, "leader", 1)],
      };
    });
}

/**
 * The leader fails, and the other members get the answers to their pre-votes at the same time, so that they compete in
 * one term. A member may restart right after it has answered a request for its vote.
 */
function simultaneousCandidates({ members, electionTimeoutMs: timeout }: EpisodeContext<Write>): Arbitrary<Failover> {
  return fc
    .record({
      mode: failure,
      downMs: fc.integer({ min: timeout, max: 5 * timeout }),
      heldMs: fc.integer({ min: timeout, max: 3 * timeout }),
      restarting: fc.subarray([...members]),
    })
    .map(({ mode, downMs, heldMs, restarting }) => ({
      faults: [
        outage(mode, { atMs: 0 }, "leader", downMs),
        ...heldBack("requestPreVoteReply", members, members, 0, heldMs),
        ...restarting.map((member) => outage("kill", { atMs: 0, on: onSend(member, "requestVoteReply") }, member, 1)),
      ],
      workload: [],
    }));
}

/**
 * A member dies at a commit of its backend, while its log has entries that it has not applied (etcd#13766). An entry is
 * usually applied within milliseconds, so the acknowledgements are held back while writes go on.
 */
function deathAtBackendCommit({ members, electionTimeoutMs: timeout }: EpisodeContext<Write>): Arbitrary<Failover> {
  return fc
    .record({
      process: fc.constantFrom("leader", ...members),
      mode: fc.constantFrom("kill", "kill", "crash"),
      edge: fc.constantFrom("after", "after", "after", "before"),
      downMs: fc.integer({ min: 1, max: 2 * timeout }),
    })
    .map(({ process, mode, edge, downMs }) => {
      const on = { process, effect: "persist", detail: "backend", nth: 1, edge } as const;
      return {
        faults: [
          ...heldBack("appendEntriesReply", members, members, 0, 200),
          outage(mode, { atMs: 20, on }, "self", downMs),
        ],
        // The first write starts the timer of the commit, which takes 100 ms.
        workload: [WRITES.write(-40, "leader", 1), WRITES.write(1, "leader", 1)],
      };
    });
}

/** Returns the faults that hold back one kind of message between members. */
function heldBack(
  message: string,
  senders: readonly string[],
  receivers: readonly string[],
  atMs: number,
  durationMs: number,
): Fault[] {
  return senders.flatMap((from) =>
    receivers
      .filter((to) => to !== from)
      .map((to): Fault => ({ kind: "clog", atMs, from, to, messages: [message], durationMs })),
  );
}
