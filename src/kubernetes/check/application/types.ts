import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";

/** An inferred or stated fact about a program that Kubernetes does not know, with the evidence for it. */
export interface Fact<T> {
  readonly value: T;
  /**
   * The source of the fact, such as `env DB_HOST` or the line of a statement. It never quotes a setting's value, which
   * may be a secret.
   */
  readonly evidence: string;
  /** The field of the object that holds the evidence. */
  readonly field?: string;
  /** Set if `seatrial.expect` states the fact. Otherwise the fact is a guess. */
  readonly isStated?: true;
  /** Set for a guess with weak evidence. The figures leave out a dependency that is such a guess. */
  readonly isWeak?: true;
  /** Set for a dependency that is weak only because its setting comes from an `envFrom`. No limit may rely on its absence. */
  readonly isLikely?: true;
  /** Set for a weak dependency for which an init container waits, so that a pod needs it at least to start. */
  readonly isAwaited?: true;
  /** Set for a weak dependency of which the manifests show no sign. */
  readonly isHidden?: true;
}

/** The time that one container needs for a phase of its life, such as starting or shutting down. */
export interface Duration {
  readonly container: string;
  readonly seconds: number;
  /**
   * For a guessed start time of a container, the value before it was capped at the time that the container's probes
   * allow for starting.
   */
  readonly usualSeconds?: number;
  /** For a guessed preStop hook, the time that it takes at least. */
  readonly certainSeconds?: number;
}

/** The quorum of a program that answers only while a majority of its members are running. */
export interface Quorum {
  /** The workloads whose pods vote, by their display names. */
  readonly workloads: readonly string[];
  readonly members: number;
  /** The number of members that have to be running. */
  readonly majority: number;
  /** Set if `majority` does not depend on the number of members. */
  readonly isFixed?: true;
}

/**
 * A dependency of a program: the keys of Services, such as `shop/db`, of which at least one has to answer. There are
 * several if they lead to the same pods.
 */
export type Dependency = readonly string[];

/**
 * The known facts about the programs of a workload. A null field means that nothing is known, so the default applies.
 */
export interface Program {
  readonly object: KubeObject;
  /** The keys of the Services that select the workload's pods, except Services for metrics. */
  readonly services: readonly string[];
  /** The container that answers on the ports which no container declares, and that counts for a quorum. */
  readonly container: Fact<string>;
  /** The names of the containers that answer the requests of clients. There is at least one. */
  readonly servers: readonly string[];
  /** The time that the workload's slowest container takes from its start until it answers. */
  readonly start: Fact<Duration> | null;
  /** The time for which containers go on answering after SIGTERM. */
  readonly shutdown: readonly Fact<Duration>[];
  /** The stated time from SIGTERM until the containers end. None ends before its `shutdown` is over. */
  readonly exit: Fact<number> | null;
  /** The duration of preStop hooks that are more than a literal `sleep`. */
  readonly preStop: readonly Fact<Duration>[];
  readonly quorum: Fact<Quorum> | null;
  /** Whether it has several pods, which may form a quorum, although none is guessed or stated. */
  readonly mayHaveQuorum: boolean;
  /** The reason why the workload must run as a single instance: why two of its pods would not work as one service. */
  readonly single: Fact<string> | null;
  /** The evidence that several pods of the workload work as one service. Without it, more replicas may do harm. */
  readonly scalable?: Fact<true> | null;
  readonly needs: readonly Fact<Dependency>[];
  /**
   * The other Services that its settings name, which seem to be optional or have no workload, and those that only its image
   * may name.
   */
  readonly mentions: readonly Fact<Dependency>[];
}

/** A Service with the workloads behind it. */
export interface Provider {
  readonly service: Service;
  readonly workloads: readonly KubeObject[];
  /** The ports that clients use, as opposed to those for monitoring. */
  readonly clientPorts: NonNullable<Service["spec"]["ports"]>;
  /** Whether the Service exists only to be scraped for metrics. */
  readonly isForMetrics: boolean;
  readonly arePortsStated: boolean;
  /** The statement whether the programs that name the Service can do without it. */
  readonly isOptional: Fact<boolean> | null;
}

/** The model of the programs behind some manifests. The keys are display names, such as `Deployment shop/web`. */
export interface Application {
  readonly programs: ReadonlyMap<string, Program>;
  /** The Services with their workloads, by keys such as `shop/db`. */
  readonly providers: ReadonlyMap<string, Provider>;
  /** The same with the Services that select no workload, and with the ExternalNames of other Services. */
  readonly hosts: ReadonlyMap<string, Provider>;
  /** For each Ingress or route: how many seconds its controller needs to act on a change of endpoints. */
  readonly endpointDelays: ReadonlyMap<string, Fact<number>>;
}

/** The facts that `seatrial.expect` can state. Durations are in seconds. */
export interface StatedValues {
  readonly start: number;
  readonly shutdown: number;
  readonly exit: number;
  readonly preStop: number;
  /** The number of members that have to be running, or `true` for a majority. */
  readonly quorum: number | boolean;
  readonly single: boolean;
  /** The Services that the program needs, as keys such as `shop/db`. */
  readonly needs: readonly string[];
  readonly container: string;
  readonly endpointDelay: number;
  /** The ports of a Service that its clients use, by name or number. */
  readonly ports: readonly (string | number)[];
  readonly optional: boolean;
  /** The ids of the rules whose findings about an object have no effect on the limits. */
  readonly harmless: readonly string[];
}

/** The keys that state a fact about a program, rather than dismiss a finding. */
export type FactKey = Exclude<keyof StatedValues, "harmless">;

export type Stated = <Key extends keyof StatedValues>(key: Key) => Fact<StatedValues[Key]> | null;

export interface Statement<Key extends keyof StatedValues = keyof StatedValues> {
  /**
   * The display name of the object that the statement is about, or `*` for all objects that have no statement of their
   * own.
   */
  readonly subject: string;
  readonly key: Key;
  readonly value: StatedValues[Key];
  /** The file and line of the statement, such as `k8s/seatrial.expect:3`. */
  readonly from: string;
}
