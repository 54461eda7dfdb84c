import type { Micros } from "../kernel/index.ts";
import {
  type Behaviour,
  DEFAULT_BEHAVIOUR,
  type ImageName,
  type ProgramEnd,
  type RuntimeConfig,
  type RuntimeContainer,
} from "./types.ts";

/**
 * Returns the description of how the simulated program in an image behaves, such as when it is ready and when it exits:
 * the first configured one that matches the image, or else the default.
 */
export function behaviourOf({ behaviours }: RuntimeConfig, image: ImageName): Behaviour {
  for (const behaviour of behaviours) if (matches(behaviour.image, image)) return behaviour;
  return DEFAULT_BEHAVIOUR;
}

/** Whether an image matches a pattern. A `*` at the beginning or the end of the pattern matches any text. */
function matches(pattern: string, image: ImageName): boolean {
  if (pattern.length > 1 && pattern.startsWith("*"))
    return pattern.endsWith("*") ? image.includes(pattern.slice(1, -1)) : image.endsWith(pattern.slice(1));
  return pattern.endsWith("*") ? image.startsWith(pattern.slice(0, -1)) : pattern === image;
}

/**
 * The default run time of a program that must exit, such as an init container or a Job's container, if nothing else is
 * known about it.
 */
const TASK_US = 1_000_000;

/**
 * Returns when a container that starts now will exit by itself, or 0 if it never will. An annotation of the pod takes
 * precedence over everything else. An init container always exits, even if its image otherwise runs forever. A Job's
 * container exits unless a behaviour is configured specifically for its image, rather than for all images (`*`).
 */
export function ownEnd(
  behaviour: Behaviour,
  { attempt, mustEnd, sleepsUs = TASK_US, ends: stated }: ProgramEnd & Pick<RuntimeContainer, "attempt">,
  now: Micros,
): Micros {
  if (stated !== undefined) return stated.afterUs === 0 ? 0 : now + stated.afterUs;
  const { exitsAfterUs, exitsTimes } = behaviour;
  if (exitsAfterUs > 0 && (exitsTimes === 0 || attempt < exitsTimes)) return now + exitsAfterUs;
  const isTask = mustEnd === "job" && (behaviour === DEFAULT_BEHAVIOUR || behaviour.image === "*");
  return mustEnd === "init" || (isTask && exitsAfterUs === 0) ? now + sleepsUs : 0;
}

/**
 * Returns the exit code of a container that exits by itself: the one that its pod specifies, or else the one configured
 * for its image. An init container whose image is configured to fail `exitsTimes` times exits with 0 after those
 * attempts.
 */
export function ownExitCode({ exitCode, exitsTimes }: Behaviour, { attempt, mustEnd, ends }: RuntimeContainer): number {
  return ends?.exitCode ?? (mustEnd === "init" && exitsTimes > 0 && attempt >= exitsTimes ? 0 : exitCode);
}

/** Returns the outcome of a probe. `hangs` means that the probe gets no answer. */
export function probeOutcome(
  behaviour: Behaviour,
  container: RuntimeContainer,
  probe: "startup" | "liveness" | "readiness",
  now: Micros,
): "success" | "failure" | "hangs" {
  const age = now - container.startedNow;
  if (behaviour.hangsAfterUs > 0 && age >= behaviour.hangsAfterUs) return "hangs";
  if (age < behaviour.startsAfterUs) return "failure";
  return probe === "readiness" && age < behaviour.readyAfterUs ? "failure" : "success";
}
