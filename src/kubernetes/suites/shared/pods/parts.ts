/** Probes, hooks and images from which pods are generated, with or without a workload. */

import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { listOf, someOf } from "../draws.ts";

export const HTTP_GET = { path: "/", port: 80, scheme: "HTTP" };

const timing = fc.record({
  initialDelaySeconds: fc.constantFrom(0, 0, 1, 3),
  periodSeconds: fc.constantFrom(1, 2, 3),
  timeoutSeconds: fc.constantFrom(1, 2, 4),
  failureThreshold: fc.constantFrom(1, 2, 3),
});

const handler = fc.constantFrom<ManifestSpec[]>(
  { httpGet: HTTP_GET },
  { tcpSocket: { port: 80 } },
  { grpc: { port: 80, service: "health" } },
  { exec: { command: ["true"] } },
);

/** A startup or liveness probe that waits `patienceSeconds` for a program before it kills it. */
export function killingProbe(patienceSeconds: number): Arbitrary<ManifestSpec> {
  return fc
    .tuple(handler, timing, someOf({ terminationGracePeriodSeconds: fc.constantFrom(1, 3, 4) }))
    .map(([how, when, grace]) => {
      const needed = 1 + Math.ceil((patienceSeconds - when.initialDelaySeconds) / when.periodSeconds);
      return { ...how, ...when, ...grace, failureThreshold: Math.max(when.failureThreshold, needed) };
    });
}

/** Up to three probes of a container. */
export function probes(patienceSeconds: number): Arbitrary<ManifestSpec> {
  const killing = killingProbe(patienceSeconds);
  return someOf({ startupProbe: killing, livenessProbe: killing, readinessProbe });
}

export const readinessProbe: Arbitrary<ManifestSpec> = fc
  .tuple(handler, timing, fc.constantFrom(1, 2, 3))
  .map(([how, when, successThreshold]) => ({ ...how, ...when, successThreshold }));

/** The seconds before probes start to fail, and the seconds for which they fail. */
const span = fc.tuple(fc.nat(6), fc.integer({ min: 1, max: 6 }));

/** An annotation that makes probes fail for some seconds, up to three times, until their container restarts. */
export const probeFailures: Arbitrary<ManifestSpec> = listOf(span, 1, 3).map((spans) => {
  let end = 0;
  const texts = spans.map(([pause, length]) => {
    end += pause + length;
    return `${end - length}-${end}`;
  });
  return { annotations: { "probes.seatrial/fail-seconds": texts.join(",") } };
});

/**
 * Generates a lifecycle hook that runs a command. Unlike the hook action `sleep`, the command may take longer than the
 * grace period.
 */
export const commandHook: Arbitrary<ManifestSpec> = fc
  .nat(4)
  .map((seconds) => ({ exec: { command: ["sleep", `${seconds}`] } }));

/**
 * Generates the lifecycle hooks of a container with this grace period. `requestsAtStart` allows a network request as
 * the postStart hook; such a request may fail, because the program has only just started.
 */
export function hooks(graceSeconds: number, requestsAtStart: boolean): Arbitrary<ManifestSpec> {
  const sleep = fc.nat(graceSeconds).map((seconds) => ({ sleep: { seconds } }));
  const request = weighted<ManifestSpec>([3, { httpGet: HTTP_GET }], [1, { tcpSocket: { port: 80 } }]);
  const any = fc.oneof(sleep, commandHook, request);
  const postStart = requestsAtStart ? any : fc.oneof(sleep, commandHook);
  return fc.oneof(fc.record({ postStart }), fc.record({ preStop: any }), fc.record({ postStart, preStop: any }));
}

/**
 * Images with unusual simulated behaviour, which no image of `IMAGES` has: they stop slowly, take long to pull, or have
 * slow hooks. A run that uses one must add it to its scenario's `system`.
 */
export const RARE_IMAGES = [
  { image: "slow-stop:v1", stopsAfterMs: 3000, stopsWithError: true, closesOnSigterm: true },
  { image: "large:v1", pullMs: 4000 },
  { image: "slow-hooks:v1", postStartMs: 1500, preStopMs: 2500 },
] as const;

/** An image that lacks the commands that exec hooks run, so those hooks fail. */
export const NO_SHELL_IMAGE = { image: "no-shell:v1", commandsFail: true } as const;
