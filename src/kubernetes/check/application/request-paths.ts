import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { hasBackends } from "../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import type { EntryPoint } from "../../cluster/driver/reachability.ts";
import { providersBehind } from "./scope.ts";
import { serviceKey } from "./selection.ts";
import type { Application, Fact, Provider } from "./types.ts";

/** The share of requests that get an answer, and the workloads that cause the others to fail. */
interface Outcome {
  readonly share: number;
  readonly causes: readonly KubeObject[];
}

/**
 * A dependency of a program: a set of Services of which at least one has to answer, given by their indexes among the
 * entry points.
 */
interface Need {
  readonly choices: readonly number[];
  /** Whether the client knows the individual pods, and so switches to another pod if one fails. */
  readonly failsOver: boolean;
}

interface Path {
  readonly workloads: readonly KubeObject[];
  /** The Services behind the entry point, each with its index among the entry points and its workloads. */
  readonly backends: readonly { readonly index: number | undefined; readonly workloads: readonly KubeObject[] }[];
  /** The workloads behind an entry point that must have their quorum for a request to succeed. */
  readonly working: readonly KubeObject[];
  readonly needs: readonly Need[];
}

/**
 * Models what a request needs in addition to a listening pod: the quorum of the program that serves it, and the
 * Services that the program calls.
 */
export class RequestPaths {
  readonly #paths: readonly Path[];

  /**
   * @param entryPoints all entry points that answer when there is no fault. A dependency on any other Service is
   *   left out, and keeps a limit from holding
   * @param countsWeak whether the dependencies count that are only weak guesses, or only the likely ones among them
   */
  constructor(entryPoints: readonly EntryPoint[], application: Application, countsWeak: boolean | "likely" = true) {
    const indexes = new Map(entryPoints.flatMap((one, i) => (hasBackends(one) ? [] : [[serviceKey(one), i] as const])));
    this.#paths = entryPoints.map((entryPoint) => {
      const providers = providersBehind(entryPoint, application);
      const served = providers.flatMap((provider) =>
        provider.workloads.map((one) => ({ provider, program: application.programs.get(displayNameOf(one))! })),
      );
      const working = served.flatMap(({ provider, program }) =>
        appliesTo(provider, program.quorum) ? program.object : [],
      );
      const needs = served
        .flatMap(({ provider, program }) => program.needs.filter((need) => appliesTo(provider, need)))
        .filter(({ isWeak, isLikely }) => !isWeak || (countsWeak === "likely" ? isLikely : countsWeak))
        .map(({ value }) => ({
          choices: value.flatMap((key) => indexes.get(key) ?? []),
          failsOver: value.length > 1 || application.providers.get(value[0]!)?.service.spec.clusterIP === "None",
        }));
      return {
        workloads: providers.flatMap(({ workloads }) => workloads),
        backends: providers.map(({ service, workloads }) => ({ index: indexes.get(serviceKey(service)), workloads })),
        working,
        needs: needs.filter(({ choices }) => choices.length > 0),
      };
    });
  }

  /**
   * Returns the share of answered requests for each entry point, taking dependencies into account. A service's share is
   * at most that of the worst service that it needs.
   *
   * @param own for each entry point, the share of requests that reach a listening program
   * @param outvoted the workloads that have lost their quorum
   */
  outcomes(own: readonly number[], outvoted: readonly KubeObject[]): readonly Outcome[] {
    const outcomes = this.#paths.map(({ workloads, backends, working }, i): Outcome => {
      const causes = working.filter((workload) => outvoted.includes(workload));
      if (causes.length > 0) return { share: 0, causes };
      if (backends.length < 2 || own[i] === 1) return { share: own[i]!, causes: workloads };
      // An Ingress has the share of its worst backend, so the other backends are no cause.
      const shares = backends.map(({ index }) => (index === undefined ? 1 : own[index]!));
      const worst = backends.filter((_, at) => shares[at] === Math.min(...shares));
      return { share: own[i]!, causes: worst.flatMap((backend) => backend.workloads) };
    });
    for (let isSettled = outcomes.every(({ share }) => share === 1); !isSettled;) {
      isSettled = true;
      for (const [i, { needs }] of this.#paths.entries())
        for (const { choices, failsOver } of needs) {
          const best = choices
            .map((at) => outcomes[at]!)
            .reduce((one, other) => (other.share > one.share ? other : one));
          const { share, causes } = outcomes[i]!;
          // While both are down, each is a cause. Otherwise a short outage would hide a part of a long one.
          const further = share === 0 && best.share === 0 ? best.causes.filter((one) => !causes.includes(one)) : [];
          if (further.length > 0) outcomes[i] = { share, causes: [...causes, ...further] };
          else if (best.share >= share || (failsOver && best.share > 0)) continue;
          else outcomes[i] = best;
          isSettled = false;
        }
    }
    return outcomes;
  }
}

/** Whether a need or a quorum decides the answers of a Service. Metrics need neither, but a statement beats that guess. */
function appliesTo({ isForMetrics, arePortsStated }: Provider, fact: Fact<unknown> | null): boolean {
  return !isForMetrics || (!arePortsStated && fact?.isStated === true);
}
