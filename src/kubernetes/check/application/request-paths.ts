import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { backendsOf, hasBackends } from "../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import type { EntryPoint } from "../../cluster/driver/reachability.ts";
import { isForMetrics, serviceKey } from "./selection.ts";
import type { Application, Provider } from "./types.ts";

/** The share of requests that get an answer, and the workloads because of which it is not higher. */
interface Outcome {
  readonly share: number;
  readonly causes: readonly KubeObject[];
}

/** Services of which one has to answer, by their indexes. */
interface Need {
  readonly choices: readonly number[];
  /** Whether the client knows the single pods, and so turns to another one if one fails. */
  readonly failsOver: boolean;
}

interface Path {
  readonly workloads: readonly KubeObject[];
  /** Those of the workloads whose quorum it needs. */
  readonly working: readonly KubeObject[];
  readonly needs: readonly Need[];
}

/** What a request needs beyond a pod that listens: the quorum of its program, and the Services that this calls. */
export class RequestPaths {
  readonly #paths: readonly Path[];

  /** @param entryPoints all that answer without any fault. What is not among them is not needed either */
  constructor(entryPoints: readonly EntryPoint[], application: Application | undefined) {
    const indexes = new Map(entryPoints.flatMap((one, i) => (hasBackends(one) ? [] : [[serviceKey(one), i] as const])));
    this.#paths = entryPoints.map((entryPoint) => {
      const providers = application === undefined ? [] : providersBehind(entryPoint, application);
      const working = providers.flatMap(({ service, workloads }) => (isForMetrics(service) ? [] : workloads));
      const needs = working
        .flatMap((workload) => application?.programs.get(displayNameOf(workload))?.needs ?? [])
        .map(({ value }) => ({
          choices: value.flatMap((key) => indexes.get(key) ?? []),
          failsOver: value.length > 1 || application?.providers.get(value[0]!)?.service.spec.clusterIP === "None",
        }));
      return {
        workloads: providers.flatMap(({ workloads }) => workloads),
        working,
        needs: needs.filter(({ choices }) => choices.length > 0),
      };
    });
  }

  /**
   * A service answers no more requests than the worst of those that it needs.
   *
   * @param own for each entry point, the share of requests that reach a program that listens
   * @param outvoted the workloads that have lost their quorum
   */
  outcomes(own: readonly number[], outvoted: readonly KubeObject[]): readonly Outcome[] {
    const outcomes = this.#paths.map(({ workloads, working }, i): Outcome => {
      const causes = working.filter((workload) => outvoted.includes(workload));
      return causes.length > 0 ? { share: 0, causes } : { share: own[i]!, causes: workloads };
    });
    for (let isSettled = outcomes.every(({ share }) => share === 1); !isSettled; ) {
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

/** A Service itself, or the backends of an Ingress or a route. */
function providersBehind(entryPoint: EntryPoint, { providers }: Application): readonly Provider[] {
  const keys = hasBackends(entryPoint)
    ? backendsOf(entryPoint).map(({ service, namespace = entryPoint.metadata.namespace }) => `${namespace}/${service}`)
    : [serviceKey(entryPoint)];
  return keys.flatMap((key) => providers.get(key) ?? []);
}
