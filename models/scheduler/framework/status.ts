/** Answers of plugins (kubernetes staging/src/k8s.io/kube-scheduler/framework, Code and Status). */

export type Code = "Success" | "Error" | "Unschedulable" | "UnschedulableAndUnresolvable" | "Skip";

/** A plugin's result other than success. Success is represented by null, like nil in Go. */
export interface Status {
  readonly code: Exclude<Code, "Success">;
  readonly reasons: readonly string[];
}

/** The status with which a plugin says that it does not apply to this pod. */
export const SKIP: Status = Object.freeze({ code: "Skip", reasons: Object.freeze([]) });

/** Creates an Unschedulable status: a rejection that preempting other pods may resolve. */
export function unschedulable(...reasons: readonly string[]): Status {
  return Object.freeze({ code: "Unschedulable", reasons: Object.freeze([...reasons]) });
}

/** Creates an UnschedulableAndUnresolvable status: a rejection that preemption cannot resolve. */
export function unresolvable(...reasons: readonly string[]): Status {
  return Object.freeze({ code: "UnschedulableAndUnresolvable", reasons: Object.freeze([...reasons]) });
}

export function failed(...reasons: readonly string[]): Status {
  return Object.freeze({ code: "Error", reasons: Object.freeze([...reasons]) });
}

export function codeOf(status: Status | null): Code {
  return status === null ? "Success" : status.code;
}
