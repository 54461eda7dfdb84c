/**
 * Plans in which a few leaders follow each other. In its *term*, a leader may commit with a bare majority, bring another
 * replica partly up to date, and take requests that few hear of. All others pause meanwhile. In random rounds, some
 * round nearly always lets them catch up before the differences between the replicas matter.
 */
import type { Course } from "./course.ts";
import type { Draws } from "./draws.ts";
import type { FutileTakeovers } from "./futile-takeovers.ts";
import { leads } from "./leaders.ts";
import type { Played, ProtocolFacts } from "./play.ts";
import { groupOf, isIn, quietRound, type Round, UNLIMITED } from "./round.ts";

/** The values from which each plan draws its number of terms, and its probabilities (swarm testing). */
const SETTINGS = {
  terms: [2, 2, 3, 3, 4],
  commit: [0.2, 0.7, 0.9],
  /** The probability that the followers do not learn of a commit. */
  unknownCommit: [0.1, 0.4],
  crash: [0, 0, 0.3],
  requests: [
    [0, 0, 1],
    [0, 1, 2, 3],
  ],
};
/** The share of the plans in which one replica misses everything from the start. */
const ABSENCE_SHARE = 0.4;
/** The probabilities that all rounds of a plan have these settings, and that all its requests have one kind. */
const SHARED = { restarts: 0.3, addsLate: 0.1, cutsOff: 0.1, sameRequestKind: 0.5 };
const TAKEOVER_TRIES = 4;
/** The probabilities that a candidate has taken part before, that a retry has a bare majority, and that a spare votes. */
const ELECTION = { involved: 0.6, bareMajority: 0.3, spareVoter: 0.1 };
/** The probabilities of the parts of a term. */
const PARTS = { catchUp: 0.7, earlyCatchUp: 0.25, lastRequests: 0.7, backlog: 0.7 };
/** The probabilities that a catch-up ends in a crash, and that a request or the leader's failure follows one of its parts. */
const CATCH_UP = { aimedCrash: 0.4, request: 0.08, leaderFails: 0.7 };
/** The probabilities that a catch-up is for a stale replica, resumes the last round, and ends the replica's absence. */
const REPLICA = { stale: 0.8, resumes: 0.3, returns: 0.5 };
/** The probabilities that the replica crashes when its leader fails, and that the leader's last messages then arrive. */
const AFTER_LEADER = { crash: 0.3, backlog: 0.5 };
/** The probabilities that another replica then takes over, or talks to the replica alone, by whether it has taken part. */
const OTHER_REPLICA = { takeover: 0.4, involvedPair: 0.7, pair: 0.2 };
/** The probabilities that nobody hears of a leader's last requests, and that the follower which does is absent later. */
const LAST_REQUESTS = { unheard: 0.5, absence: 0.6 };
/** The share of the backlogs that go to the replica with the most waiting messages. */
const LAGGING_SHARE = 0.7;
/** The numbers of changes in each part of a catch-up. */
const CATCH_UP_PARTS = [
  [1, 1],
  [1, 1, 1],
  [1, 1, 1, UNLIMITED],
  [1, 1, 1, 1, 1, UNLIMITED],
];
/** The number of timeouts in which a replica gives up on its source of data, and takes another one. */
const PAIR_TIMEOUTS = 10;

/** One such plan. */
export class Terms {
  readonly #course: Course;
  readonly #facts: ProtocolFacts;
  readonly #draws: Draws;
  readonly #futile: FutileTakeovers;
  readonly #replicas: readonly number[];
  /** The settings that all rounds of the plan share. */
  readonly #shared: Partial<Round>;
  readonly #requests: readonly number[];
  /** The processes that have led or caught up. Their states are the most likely to be wrong. */
  readonly #involved = new Set<number>();
  /** The replica that has missed everything, the present leader and the one before it. Each may be -1. */
  #absent: number;
  #leader = -1;
  #former = -1;

  constructor(course: Course, facts: ProtocolFacts, draws: Draws, futile: FutileTakeovers) {
    this.#course = course;
    this.#facts = facts;
    this.#draws = draws;
    this.#futile = futile;
    this.#replicas = [...course.execution.processes.keys()].filter((one) => !isIn(facts.services, one));
    this.#absent = this.#replicas.length > 2 && draws.chance(ABSENCE_SHARE) ? draws.pick(this.#replicas) : -1;
    this.#requests = draws.pick(SETTINGS.requests);
    this.#shared = {
      restarts: draws.chance(SHARED.restarts),
      addsLate: draws.chance(SHARED.addsLate),
      cutsOff: draws.chance(SHARED.cutsOff),
      ...(draws.chance(SHARED.sameRequestKind) && { requestKind: draws.bits() }),
    };
  }

  /** Adds the terms to the plan. Yields copies with a short continuation, and then the plan itself. */
  *play(): Generator<Course> {
    const draws = this.#draws;
    const commit = draws.pick(SETTINGS.commit);
    const unknownCommit = draws.pick(SETTINGS.unknownCommit);
    const crash = draws.pick(SETTINGS.crash);
    for (let left = draws.pick(SETTINGS.terms); left > 0; left--) {
      const voters = this.#elect();
      if (voters === null) break;
      const commits = draws.chance(commit);
      const group = commits ? this.#commit(voters, draws.chance(unknownCommit)) : 1 << this.#leader;
      if (draws.chance(commits && this.#former >= 0 ? PARTS.catchUp : PARTS.earlyCatchUp))
        yield* this.#catchUp(group, draws.chance(crash));
      if (draws.chance(PARTS.lastRequests)) this.#takeLastRequests(commits);
      if (this.#former >= 0 && draws.chance(PARTS.backlog)) yield* this.#withBacklog();
      if (left === 1) this.#replicate(~(1 << this.#former), { resumes: false });
    }
    yield this.#course;
  }

  /** The replicas that take part, apart from the leader. */
  get #followers(): readonly number[] {
    return this.#replicas.filter((one) => one !== this.#leader && one !== this.#absent);
  }

  /** Returns a bare majority of the replicas, or fewer if there are too few others. */
  #majorityWith(member: number, others: readonly number[]): number {
    return groupOf([member, ...this.#draws.sample(others, this.#replicas.length >> 1)]);
  }

  /** Begins a term, and returns the group of its voters. Returns null if no other replica can take over. */
  #elect(): number | null {
    const draws = this.#draws;
    const { execution } = this.#course;
    const candidates = this.#followers;
    const others = (process: number) => candidates.filter((one) => one !== process);
    const first = candidates.find((one) => this.#leader < 0 && leads(this.#facts.leaderTest, execution, one));
    if (first !== undefined) return this.#begin(first, this.#majorityWith(first, others(first)));
    const involved = candidates.filter((one) => this.#involved.has(one));
    for (let tries = 0; tries < TAKEOVER_TRIES && candidates.length > 0; tries++) {
      const isInvolved = involved.length > 0 && tries < 2 && draws.chance(ELECTION.involved);
      const process = draws.pick(isInvolved ? involved : candidates);
      const isBare = tries === 0 || draws.chance(ELECTION.bareMajority);
      let group = isBare ? this.#majorityWith(process, others(process)) : groupOf(candidates);
      const spare = [this.#absent, this.#leader].filter((one) => one >= 0);
      if (2 * candidates.length <= this.#replicas.length || draws.chance(ELECTION.spareVoter))
        group |= groupOf(draws.sample(spare, 1));
      const played = this.#takeOver(this.#course, process, group);
      if (played !== null) return this.#begin(played.process, group);
    }
    return null;
  }

  #begin(leader: number, voters: number): number {
    this.#former = this.#leader;
    this.#leader = leader;
    this.#involved.add(leader);
    return voters;
  }

  /** Returns the group with which the leader has committed its requests. */
  #commit(voters: number, endsAtProgress: boolean): number {
    const followers = this.#followers;
    const group = this.#draws.pick([
      voters,
      voters,
      this.#majorityWith(this.#leader, followers),
      groupOf([this.#leader, ...followers.filter((one) => one !== this.#former)]),
    ]);
    this.#request(this.#draws.pick(this.#requests));
    this.#replicate(group, { endsAtProgress });
    return group;
  }

  /** The leader talks to a replica outside its group, which usually never gets the earlier messages of the term. */
  *#catchUp(group: number, crashes: boolean): Generator<Course> {
    const draws = this.#draws;
    const outside = this.#replicas.filter((one) => !isIn(group, one));
    if (outside.length === 0) return;
    const stale = outside.filter((one) => one === this.#former || one === this.#absent);
    const replica = draws.pick(stale.length > 0 && draws.chance(REPLICA.stale) ? stale : outside);
    const aimsCrash = draws.chance(CATCH_UP.aimedCrash);
    let resumes = draws.chance(REPLICA.resumes);
    for (const changes of draws.pick(CATCH_UP_PARTS)) {
      const before = this.#course.execution;
      this.#replicate(groupOf([this.#leader, replica]), { resumes, aimsCrash, changes });
      if (!this.#course.execution.differsFrom(before, this.#facts.fields)) break;
      if (draws.chance(CATCH_UP.request)) {
        this.#request(1);
        this.#replicate(group | (1 << replica), {});
      }
      if (draws.chance(CATCH_UP.leaderFails)) yield* this.#withoutLeader(replica);
      resumes = true;
    }
    if (crashes) this.#add(this.#course, { kind: "crash", process: replica, group: 1 << replica });
    if (replica === this.#absent && draws.chance(REPLICA.returns)) this.#absent = -1;
    this.#involved.add(replica);
  }

  /** The leader fails before it can repair a replica. That replica may restart, and then leads or talks to another. */
  *#withoutLeader(replica: number): Generator<Course> {
    const draws = this.#draws;
    const group = ~(1 << this.#leader);
    const start = this.#course.copy();
    if (draws.chance(AFTER_LEADER.crash)) {
      const { messages } = start.execution;
      const last = messages.waiting.findLast(({ from, to }) => from === this.#leader && to !== replica);
      this.#add(start, { kind: "crash", process: replica, group: 1 << replica });
      if (last !== undefined && draws.chance(AFTER_LEADER.backlog))
        this.#add(start, { kind: "backlog", process: last.to, group });
      yield start;
    }
    for (const process of this.#replicas) {
      if (process === this.#leader) continue;
      const led = start.copy();
      if (
        (process === replica || draws.chance(OTHER_REPLICA.takeover)) &&
        this.#takeOver(led, process, group) !== null
      ) {
        this.#add(led, { kind: "resume", process, group, resumes: true });
        yield led;
      }
      const pairShare = this.#involved.has(process) ? OTHER_REPLICA.involvedPair : OTHER_REPLICA.pair;
      if (process === replica || !draws.chance(pairShare)) continue;
      const paired = start.copy();
      this.#add(paired, { kind: "run", process, group: groupOf([process, replica]), timeouts: PAIR_TIMEOUTS });
      yield paired;
    }
  }

  /** At most one follower hears of these requests. Without a commit, the leader's first entry may be enough. */
  #takeLastRequests(hasCommitted: boolean): void {
    const draws = this.#draws;
    this.#request(draws.pick(hasCommitted ? [1, 1, 2, 3] : [0, 1, 2, 3]));
    const followers = this.#followers;
    if (followers.length === 0 || draws.chance(LAST_REQUESTS.unheard)) return;
    const follower = draws.pick(followers);
    this.#replicate(groupOf([this.#leader, follower]), { changes: draws.pick([1, 2, UNLIMITED, UNLIMITED]) });
    // The partition may last, if the other followers are a majority.
    if (2 * (followers.length - 1) > this.#replicas.length && draws.chance(LAST_REQUESTS.absence))
      this.#absent = follower;
  }

  /** A process, mostly the one that has missed most, gets the messages of all terms at once. */
  *#withBacklog(): Generator<Course> {
    const { waiting } = this.#course.execution.messages;
    const counts = this.#replicas.map((one) => waiting.filter(({ to }) => to === one).length);
    const lagging = this.#replicas[counts.indexOf(Math.max(...counts))]!;
    const process = this.#draws.chance(LAGGING_SHARE) ? lagging : this.#draws.pick(this.#replicas);
    const copy = this.#course.copy();
    this.#add(copy, { kind: "backlog", process, group: groupOf([process, this.#leader]), timeouts: 2 });
    yield copy;
  }

  #request(requests: number): void {
    const process = this.#leader;
    if (requests > 0)
      this.#add(this.#course, { kind: "request", process, group: 1 << process, requests, resumes: true });
  }

  /** Lets the leader talk to a group. A service needs the timers of all members, to notice those that are missing. */
  #replicate(group: number, settings: Partial<Round>): void {
    const hasServices = this.#facts.services !== 0;
    const kind = hasServices || settings.resumes === false ? "run" : "resume";
    const timeouts = hasServices ? 2 * this.#course.execution.processes.length : 1;
    this.#add(this.#course, { kind, process: this.#leader, group, timeouts, resumes: true, ...settings });
  }

  #takeOver(course: Course, process: number, group: number): Played | null {
    const round = quietRound(this.#draws, { ...this.#shared, kind: "takeover", process, group });
    return this.#futile.attempt(course.execution, round, () => course.add(round, false));
  }

  #add(course: Course, settings: Partial<Round>): void {
    course.add(quietRound(this.#draws, { ...this.#shared, ...settings }));
  }
}
