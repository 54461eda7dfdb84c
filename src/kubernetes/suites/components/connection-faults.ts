/** The faults of the connection between a controller or the scheduler and the API server in a component run. */

import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ValidationError } from "../../../engine/harness/suite/schema.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { API_WRITE } from "../../cluster/system/digest.ts";
import { mixture } from "../shared/draws.ts";
import { overlay } from "../shared/overlay.ts";
import { LAST_CHANGE_MS } from "./changes.ts";
import { type Component, few, type Inputs } from "./component.ts";

const MANAGER = "controller-manager-1";
const API = "api-1";

export const toApi = (client: string) => ({ from: client, to: API });
export const fromApi = (client: string) => ({ from: API, to: client });

export const TO_API = toApi(MANAGER);
const FROM_API = fromApi(MANAGER);

/** The longest duration of a fault with a trigger. Such a fault may begin after the last change. */
const TRIGGERED_MS_MAX = 100;

/** Some faults, and the settings that let a controller notice them within a run. */
type Disturbance = Required<Pick<Inputs, "faults">> & Pick<Inputs, "config">;

/** With these settings, a ping reveals that a watch has missed events, and the informer must list again. */
const EXPIRING_WATCHES = {
  client: { pingAfterMs: 400, backoffMs: 10 },
  apiServer: { ringEventsMin: 1, ringEventsMax: 1 },
};

/** Returns the fault and the settings with which informers miss the events of the next 700 ms, and list again. */
export function missingEvents(atMs: number, ...resources: readonly string[]): Pick<Inputs, "faults" | "config"> {
  const messages = resources.map((resource) => `apiWatchEvents ${resource}`);
  return { faults: [{ kind: "clog", atMs, durationMs: 700, ...FROM_API, messages }], config: EXPIRING_WATCHES };
}

/** Generates a delay of the events of one or two resources, which begins before the first sync or the first change. */
function laggingWatches(client: string, resources: readonly string[]): Arbitrary<Disturbance> {
  return fc
    .tuple(few(fc.constantFrom(...resources)), fc.constantFrom(0, 0, 290), fc.constantFrom(500, 1000))
    .map(([lagging, atMs, durationMs]) => {
      const messages = lagging.map((resource) => `apiWatchEvents ${resource}`);
      return { faults: [{ kind: "clog", atMs, durationMs, ...fromApi(client), messages }] };
    });
}

/** Generates a failure of one of the first writes. It is refused, or it times out before or after it has taken effect. */
function failingWrite(client: string): Arbitrary<Disturbance> {
  return fc
    .tuple(
      fc.constantFrom(1, 1, 2, 2, 3, 3, 4, 5),
      fc.constantFrom(
        { kind: "refuse", durationMs: 0, ...toApi(client) } as const,
        { kind: "refuse", durationMs: 20, ...toApi(client) } as const,
        { kind: "clog", durationMs: 80, ...toApi(client), messages: [API_WRITE] } as const,
        { kind: "clog", durationMs: 80, ...fromApi(client), messages: ["apiAnswer"] } as const,
      ),
    )
    .map(([nth, fault]) => ({
      faults: [{ ...fault, atMs: 0, on: { process: client, effect: "send", detail: API_WRITE, nth, edge: "before" } }],
      config: { client: { requestTimeoutMs: 50 } },
    }));
}

/**
 * Returns a component in two fifths of whose runs a watch lags or expires, or a write fails.
 *
 * @param resources the resources that the component watches. One that is listed twice lags more often.
 * @param client the process of the component
 */
export function withConnectionFaults(resources: readonly string[], component: Component, client = MANAGER): Component {
  const lag = laggingWatches(client, resources);
  const disturbance = mixture(
    [12, fc.constant(null)],
    [3, lag],
    [2, lag.map((one) => ({ ...one, config: EXPIRING_WATCHES }))],
    [3, failingWrite(client)],
  );
  const inputs = fc.tuple(component.inputs, disturbance).map(([own, more]) => {
    if (more === null) return own;
    const config = more.config && overlay(own.config ?? {}, more.config);
    return { ...own, ...(config && { config }), faults: [...(own.faults ?? []), ...more.faults] };
  });
  return allowingConnectionFaults({ ...component, inputs }, client);
}

/** Returns a component whose scenarios may have faults of its connection. It generates no further ones. */
export function allowingConnectionFaults(component: Component, client = MANAGER): Component {
  return { ...component, takesFaults: true, scenarioError: (scenario) => faultError(client, scenario) };
}

/** Returns an error for a fault that is not one of the connection, or that may end too late for the checks. */
function faultError(client: string, { faults }: ClusterScenario): ValidationError | null {
  const message = `Not valid with this \`component\`: its only faults are \`clog\` between ${client} and ${API}, and \`refuse\` from the first to the second. They must end by ${LAST_CHANGE_MS} ms, and last at most ${TRIGGERED_MS_MAX} ms if they have \`on\``;
  return faults.every((fault) => isAllowed(client, fault)) ? null : { path: ["faults"], message };
}

function isAllowed(client: string, fault: Fault): boolean {
  if (fault.kind !== "clog" && fault.kind !== "refuse") return false;
  const links = fault.kind === "clog" ? [toApi(client), fromApi(client)] : [toApi(client)];
  return (
    links.some(({ from, to }) => fault.from === from && fault.to === to) &&
    fault.atMs + fault.durationMs <= LAST_CHANGE_MS &&
    (fault.on === undefined || fault.durationMs <= TRIGGERED_MS_MAX)
  );
}
