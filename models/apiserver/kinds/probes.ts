/** Checks probes and lifecycle hooks (kubernetes pkg/apis/core/validation/validation.go). */
import type { Container, IntOrString, Probe } from "../../machinery/kinds/index.ts";
import { validateNotNegative, validateOneOf, validatePort } from "./common.ts";
import { type Errors, forbidden, invalid, invalidAll, required } from "./fields.ts";
import { matching } from "./names.ts";

/** The actions that a probe or a lifecycle hook can specify, such as `exec` and `httpGet`. */
interface Handler {
  readonly exec?: { readonly command?: readonly string[] };
  readonly httpGet?: {
    readonly path?: string;
    readonly port?: IntOrString;
    readonly scheme?: string;
    readonly httpHeaders?: readonly { readonly name?: string }[];
  };
  readonly tcpSocket?: { readonly port?: IntOrString };
  readonly grpc?: { readonly port?: number };
  readonly sleep?: { readonly seconds?: number };
}

const ACTIONS = ["exec", "httpGet", "tcpSocket", "grpc", "sleep"] as const;

const headerName = matching("[-A-Za-z0-9]+", "a valid HTTP header must consist of alphanumeric characters or '-'", [
  "X-Header-Name",
]);

/** Checks that a sleep hook can finish within the pod's grace period (validateSleepAction). */
function validateSleep(seconds: number, graceSeconds: number | undefined, field: string, errors: Errors): void {
  if (graceSeconds === undefined || (seconds >= 0 && seconds <= graceSeconds)) return;
  const why = `must be non-negative and less than terminationGracePeriodSeconds (${graceSeconds})`;
  errors.push(invalid(field, seconds, why));
}

/**
 * Checks that a probe or a hook specifies exactly one action, such as `exec` or `httpGet`, and validates that action
 * (validateHandler).
 */
function validateHandler(handler: Handler, field: string, errors: Errors, graceSeconds?: number): void {
  const { exec, httpGet, tcpSocket, grpc, sleep } = handler;
  if (exec !== undefined) {
    if ((exec.command ?? []).length === 0) errors.push(required(`${field}.exec.command`));
  } else if (httpGet !== undefined) {
    if (!httpGet.path) errors.push(required(`${field}.httpGet.path`));
    validatePort(httpGet.port ?? 0, `${field}.httpGet.port`, errors);
    validateOneOf(httpGet.scheme, ["HTTP", "HTTPS"], `${field}.httpGet.scheme`, errors);
    for (const { name = "" } of httpGet.httpHeaders ?? [])
      invalidAll(errors, `${field}.httpGet.httpHeaders`, name, headerName(name));
  } else if (tcpSocket !== undefined) validatePort(tcpSocket.port ?? 0, `${field}.tcpSocket.port`, errors);
  else if (grpc !== undefined) validatePort(grpc.port ?? 0, `${field}.grpc.port`, errors);
  else if (sleep !== undefined) validateSleep(sleep.seconds ?? 0, graceSeconds, `${field}.sleep`, errors);
  else errors.push(required(field, "must specify a handler type"));
  for (const name of ACTIONS.filter((action) => handler[action] !== undefined).slice(1))
    errors.push(forbidden(`${field}.${name}`, "may not specify more than 1 handler type"));
}

/**
 * Validates a container probe: its action, such as `exec` or `httpGet`, and its times and thresholds, which must not be
 * negative (validateProbe).
 */
function validateProbe(probe: Probe, field: string, errors: Errors): void {
  validateHandler(probe, field, errors);
  validateNotNegative(probe.initialDelaySeconds, `${field}.initialDelaySeconds`, errors);
  validateNotNegative(probe.timeoutSeconds, `${field}.timeoutSeconds`, errors);
  validateNotNegative(probe.periodSeconds, `${field}.periodSeconds`, errors);
  validateNotNegative(probe.successThreshold, `${field}.successThreshold`, errors);
  validateNotNegative(probe.failureThreshold, `${field}.failureThreshold`, errors);
  const grace = probe.terminationGracePeriodSeconds;
  if (grace !== undefined && grace <= 0)
    errors.push(invalid(`${field}.terminationGracePeriodSeconds`, grace, "must be greater than 0"));
}

/**
 * Validates a liveness or startup probe, whose `successThreshold` must be 1 (validateLivenessProbe,
 * validateStartupProbe).
 */
function validateRestartingProbe(probe: Probe | undefined, field: string, errors: Errors): void {
  if (probe === undefined) return;
  validateProbe(probe, field, errors);
  if ((probe.successThreshold ?? 1) !== 1)
    errors.push(invalid(`${field}.successThreshold`, probe.successThreshold, "must be 1"));
}

/**
 * Validates a readiness probe. It must not set `terminationGracePeriodSeconds`, because its failure restarts nothing
 * (validateReadinessProbe).
 */
function validateReadinessProbe(probe: Probe | undefined, field: string, errors: Errors): void {
  if (probe === undefined) return;
  validateProbe(probe, field, errors);
  const grace = probe.terminationGracePeriodSeconds;
  if (grace !== undefined)
    errors.push(invalid(`${field}.terminationGracePeriodSeconds`, grace, "must not be set for readinessProbes"));
}

/** Checks the probes and hooks of a container, in a pod with this grace period. */
export function validateProbes(
  container: Container,
  graceSeconds: number | undefined,
  field: string,
  errors: Errors,
): void {
  validateRestartingProbe(container.livenessProbe, `${field}.livenessProbe`, errors);
  validateReadinessProbe(container.readinessProbe, `${field}.readinessProbe`, errors);
  validateRestartingProbe(container.startupProbe, `${field}.startupProbe`, errors);
  const { postStart, preStop } = container.lifecycle ?? {};
  if (postStart !== undefined) validateHandler(postStart, `${field}.lifecycle.postStart`, errors, graceSeconds);
  if (preStop !== undefined) validateHandler(preStop, `${field}.lifecycle.preStop`, errors, graceSeconds);
}
