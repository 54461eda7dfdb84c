import { randomBits, type StreamKey } from "../simulator/random.ts";
import type { Trail } from "./prefix.ts";

/** A point in an earlier walk from which a new one can go on. */
export interface Start {
  readonly trail: Trail;
  /** The number of moves up to the point. */
  readonly count: number;
  /** The indexes of the processes whose states made the point interesting. */
  readonly processes: readonly number[];
}

/** The hashes of some facts about a step. The first `fresh` of them have just become true. */
export class Facts {
  readonly hashes: Int32Array;
  count = 0;
  fresh = 0;
  sum = 0;

  constructor(capacity: number) {
    this.hashes = new Int32Array(capacity);
  }

  clear(): void {
    this.count = this.fresh = this.sum = 0;
  }

  add(hash: number, isFresh: boolean): void {
    this.hashes[this.count++] = isFresh ? this.hashes[this.fresh]! : hash;
    if (isFresh) this.hashes[this.fresh++] = hash;
    this.sum = (this.sum + hash) | 0;
  }
}

/** A set of facts about a step. */
interface Signature {
  readonly starts: Start[];
  /** The number of walks that have met it, and the last of them. */
  walks: number;
  last: Trail;
  picks: number;
  /** The moves up to its first start. Reading them from there would mostly miss the processor's cache. */
  fewestMoves: number;
}

/** A fact, or two facts that hold together. */
interface Feature {
  /** The number of signatures that have it, and the first few of them. */
  count: number;
  readonly signatures: Signature[];
}

const SIGNATURES_PER_FEATURE = 8;
/** The number of points that a signature keeps: the one after the fewest moves, and others drawn from all walks. */
const STARTS = 3;
/** The number of random features among which the rarest is picked. */
const CANDIDATES = 30;
/** A walk that has reached a feature adds this to the cost of picking it. A walk that has started from it adds 1. */
const MEETING_WEIGHT = 0.2;
/** A point after this many moves is picked half as often as one at the start. */
const MOVES_PER_COST = 20;
/** No walk goes on from a point that lies deeper than this number of moves. */
const MOVES_MAX = 300;
/** These limits bound the memory of a search to some tens of megabytes. */
const SIGNATURES_MAX = 200_000;
const FEATURES_MAX = 200_000;

/** The signatures that the walks of one search have met. It picks rare ones, from which further walks go on. */
export class Frontier {
  /** The walk that is running. */
  trail: Trail = { moves: [], operationDraws: [] };
  readonly #signatures = new Map<number, Signature>();
  readonly #featureOf = new Map<number, Feature>();
  readonly #features: Feature[] = [];

  /**
   * Records that the running walk has met a signature.
   *
   * @param context a hash that keeps the facts apart from those of other kinds of signature
   * @param process the index of a process that the facts are about, as is `other`
   */
  meet(context: number, facts: Facts, process: number, other: number): void {
    const sum = (context + facts.sum) | 0;
    const { trail } = this;
    const moves = trail.moves.length;
    // Keys of 30 bits are small integers to V8, which a Map handles fastest.
    const known = this.#signatures.get(sum >> 2);
    if (known?.last === trail || moves > MOVES_MAX) return;
    if (known !== undefined) {
      known.last = trail;
      const walks = ++known.walks;
      const isShortest = moves < known.fewestMoves;
      if (isShortest) known.fewestMoves = moves;
      const at = isShortest ? 0 : walks <= STARTS ? walks - 1 : 1 + ((mix(sum, walks) >>> 1) % walks);
      if (at < STARTS)
        known.starts[Math.min(at, known.starts.length)] = { trail, count: moves, processes: [process, other] };
      return;
    }
    if (this.#signatures.size === SIGNATURES_MAX) return;
    const starts = [{ trail, count: moves, processes: [process, other] }];
    const signature = { starts, walks: 1, last: trail, picks: 0, fewestMoves: moves };
    this.#signatures.set(sum >> 2, signature);
    this.#add(context, signature);
    const { hashes, count, fresh } = facts;
    for (let i = 0; i < count; i++) {
      this.#add(mix(context, hashes[i]!), signature);
      // Two facts that have held before this step were recorded together then.
      for (let j = 0; j < Math.min(i, fresh); j++) this.#add(mix(~context, hashes[i]! + hashes[j]!), signature);
    }
  }

  #add(hash: number, signature: Signature): void {
    const known = this.#featureOf.get(hash >> 2);
    if (known !== undefined) {
      if (known.count++ < SIGNATURES_PER_FEATURE) known.signatures.push(signature);
    } else if (this.#features.length < FEATURES_MAX) {
      const feature = { count: 1, signatures: [signature] };
      this.#featureOf.set(hash >> 2, feature);
      this.#features.push(feature);
    }
  }

  /** Returns a point with a feature that was seldom met and seldom picked, or null if nothing was met yet. */
  pick(key: StreamKey): Start | null {
    const features = this.#features;
    if (features.length === 0) return null;
    const draw = <Item>(items: readonly Item[], salt: number) =>
      items[(randomBits(key, salt, 3) >>> 1) % items.length]!;
    let best = features[0]!;
    let bestCost = Number.POSITIVE_INFINITY;
    for (let i = 0; i < CANDIDATES; i++) {
      const feature = draw(features, i);
      let cost = feature.count;
      if (cost >= bestCost) continue;
      for (const { walks, picks } of feature.signatures) cost += MEETING_WEIGHT * walks + picks;
      cost *= 1 + feature.signatures[0]!.fewestMoves / MOVES_PER_COST;
      if (cost < bestCost) {
        best = feature;
        bestCost = cost;
      }
    }
    const signature = draw(best.signatures, -1);
    signature.picks++;
    return draw(signature.starts, -2);
  }
}

/** Combines two integers into a hash. */
export function mix(one: number, other: number): number {
  const hash = Math.imul(one ^ Math.imul(other + 1, 0x9e3779b1), 0x85ebca6b);
  return hash ^ (hash >>> 15);
}
