import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { hasBackends } from "../../cluster/driver/ingress.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { inferNeeds, providersIn } from "./guesses/dependencies.ts";
import { inferEndpointDelay } from "./guesses/endpoint-delay.ts";
import { inferQuorum, inferScalable, inferSingle, quorumOf } from "./guesses/replication.ts";
import { isForMetrics } from "./guesses/service-roles.ts";
import { inferPreStop, inferShutdown, inferStart } from "./guesses/timing.ts";
import { awaitedHosts } from "./guesses/waits.ts";
import { containersOf, fieldOfContainer } from "./selection.ts";
import { type Configured, settingsOf } from "./settings.ts";
import type {
  Application,
  DescribedManifests,
  Duration,
  Fact,
  Program,
  Provider,
  StatedValues,
  Statement,
} from "./types.ts";

export type * from "./types.ts";

/**
 * Infers facts about the programs behind the manifests that Kubernetes does not know. A statement in `seatrial.expect`
 * overrides the corresponding guess.
 */
export function applicationOf({
  objects: read,
  statements = [],
}: Pick<DescribedManifests, "objects" | "statements">): Application {
  const objects = read.map(({ object }) => object);
  const workloads = objects.filter(({ kind }) => SERVING_KINDS.includes(kind));
  const providers = providersIn(objects, workloads);
  return {
    programs: new Map(
      workloads.map((one) => [
        displayNameOf(one),
        programOf(one, objects, providers, statementsAbout(one, statements)),
      ]),
    ),
    providers,
    endpointDelays: new Map(
      objects
        .filter(hasBackends)
        .map((one) => [
          displayNameOf(one),
          statementsAbout(one, statements)("endpointDelay") ?? inferEndpointDelay(one),
        ]),
    ),
  };
}

/** Returns the application without its dependencies, so that each workload is judged by its own pods only. */
export function withoutNeeds(application: Application): Application {
  const programs = new Map([...application.programs].map(([name, program]) => [name, { ...program, needs: [] }]));
  return { ...application, programs };
}

type Stated = <Key extends keyof StatedValues>(key: Key) => Fact<StatedValues[Key]> | null;

function statementsAbout(object: KubeObject, statements: readonly Statement[]): Stated {
  return (key) => {
    const about = (subject: string) => statements.find((one) => one.subject === subject && one.key === key);
    const found = (about(displayNameOf(object)) ?? about("*")) as Statement<typeof key> | undefined;
    return found === undefined ? null : { value: found.value, evidence: found.from, isStated: true };
  };
}

function programOf(
  object: KubeObject,
  objects: readonly KubeObject[],
  providers: ReadonlyMap<string, Provider>,
  stated: Stated,
): Program {
  const containers = containersOf(object).map((container) => ({
    container,
    field: fieldOfContainer(object, container),
    settings: settingsOf(object, container, objects),
  }));
  const durations = (key: "shutdown" | "preStop", infer: (one: Configured) => Fact<Duration> | null) =>
    containers.flatMap((one) => ofContainer(stated(key), one.container.name) ?? infer(one) ?? []);
  const guessedStart = inferStart(containers);
  const slowest = guessedStart?.value.container ?? containers[0]?.container.name ?? "";
  const [votes, isSingle, needs] = [stated("quorum"), stated("single"), stated("needs")];
  const quorum =
    votes === null
      ? inferQuorum(object, containers, objects)
      : votes.value === false
        ? null
        : { ...votes, value: quorumOf([object], votes.value === true ? undefined : votes.value) };
  const single =
    isSingle === null
      ? inferSingle(object, containers, objects)
      : isSingle.value
        ? { ...isSingle, value: `${isSingle.evidence} says that it runs only once` }
        : null;
  return {
    object,
    services: [...providers]
      .filter(([, { service, workloads }]) => workloads.includes(object) && !isForMetrics(service))
      .map(([key]) => key),
    start: ofContainer(stated("start"), slowest) ?? guessedStart,
    shutdown: durations("shutdown", inferShutdown),
    preStop: durations("preStop", inferPreStop),
    quorum,
    single,
    scalable:
      isSingle?.value === false
        ? { ...isSingle, value: true }
        : single === null
          ? inferScalable(object, containers, objects)
          : null,
    needs:
      needs?.value.map((service) => ({ ...needs, value: [service] })) ??
      inferNeeds(object, containers, providers, awaitedHosts(object, objects), objects),
  };
}

function ofContainer(fact: Fact<number> | null, container: string): Fact<Duration> | null {
  return fact === null ? null : { ...fact, value: { container, seconds: fact.value } };
}
