import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";

/** Something about a program that Kubernetes does not know, and where it comes from. */
export interface Fact<T> {
  readonly value: T;
  /** `env DB_HOST`, or the line of a statement. It never quotes a value, which may be a secret. */
  readonly evidence: string;
  /** The field of the object that holds the evidence. */
  readonly field?: string;
  /** Whether `seatrial.expect` says so. Otherwise it is a guess. */
  readonly isStated?: true;
}

/** How long one container takes for something. */
export interface Duration {
  readonly container: string;
  readonly seconds: number;
  /** The guess of a start time, before it was cut to what the probes allow. */
  readonly usualSeconds?: number;
}

/** A program that answers only while most of its members run. */
export interface Quorum {
  /** The workloads whose pods vote, by their display names. */
  readonly workloads: readonly string[];
  readonly members: number;
  /** How many of them have to run. */
  readonly majority: number;
}

/** Services of which one has to answer, as `shop/db`. There are several if they lead to the same pods. */
export type Dependency = readonly string[];

/** What is known about the programs of a workload. Null: nothing, so the defaults apply. */
export interface Program {
  readonly object: KubeObject;
  /** The keys of the Services that select its pods, apart from those for metrics. */
  readonly services: readonly string[];
  /** The time from the start of its slowest container until it answers. */
  readonly start: Fact<Duration> | null;
  /** The time for which containers go on answering after SIGTERM. */
  readonly shutdown: readonly Fact<Duration>[];
  /** The duration of preStop hooks that are more than a literal `sleep`. */
  readonly preStop: readonly Fact<Duration>[];
  readonly quorum: Fact<Quorum> | null;
  /** Why two of its pods do not work as one service. */
  readonly single: Fact<string> | null;
  readonly needs: readonly Fact<Dependency>[];
}

/** A Service with the workloads behind it. */
export interface Provider {
  readonly service: Service;
  readonly workloads: readonly KubeObject[];
}

/** The model of the programs behind some manifests. The keys are display names, such as `Deployment shop/web`. */
export interface Application {
  readonly programs: ReadonlyMap<string, Program>;
  /** By keys such as `shop/db`. */
  readonly providers: ReadonlyMap<string, Provider>;
  /** For each Ingress or route: how many seconds its controller needs to act on a change of endpoints. */
  readonly endpointDelays: ReadonlyMap<string, Fact<number>>;
}

/** The facts that `seatrial.expect` can state. Durations are in seconds. */
export interface StatedValues {
  readonly start: number;
  readonly shutdown: number;
  readonly preStop: number;
  /** How many members have to run; `true`: most of them. */
  readonly quorum: number | boolean;
  readonly single: boolean;
  /** `shop/db` */
  readonly needs: readonly string[];
  readonly endpointDelay: number;
}

export interface Statement<Key extends keyof StatedValues = keyof StatedValues> {
  /** A display name, or `*` for all objects that have no statement of their own. */
  readonly subject: string;
  readonly key: Key;
  readonly value: StatedValues[Key];
  /** `k8s/seatrial.expect:3` */
  readonly from: string;
}

/** Manifests, with what their authors state about the programs. */
export interface DescribedManifests extends Manifests {
  readonly statements?: readonly Statement[];
}
