/**
 * Lists what `check` guessed about the programs behind the manifests, such as their dependencies, where a guess affects
 * the measured downtime.
 */

import { sleepOf } from "../../../../../models/machinery/commands.ts";
import { joinNames } from "../../../../engine/narration/text.ts";
import { entryPointName } from "../../../cluster/driver/ingress.ts";
import { displayName, type ObjectName, objectNameOf } from "../../../cluster/driver/names.ts";
import { includesTarget } from "../../expectations.ts";
import type { Guess, IncidentResult } from "../../result.ts";
import { containersOf } from "../selection.ts";
import type { Application, Fact, Program } from "../types.ts";

export function guessesIn(
  { programs, endpointDelays }: Application,
  results: readonly IncidentResult[],
): readonly Guess[] {
  const services = results.flatMap((result) => result.services);
  const failed = new Set(services.filter(({ failedShare }) => failedShare > 0).map(entryPointName));
  const entryPoints = new Map(services.map((one) => [entryPointName(one), { ...one, kind: one.kind ?? "Service" }]));
  return [
    ...[...programs.values()].flatMap((program) => guessesAbout(program, results, failed)),
    ...[...endpointDelays].flatMap(([name, fact]) => {
      const entryPoint = entryPoints.get(name);
      const assumed = `learns of new and removed endpoints after ${fact.value} s`;
      return entryPoint === undefined ? [] : guess(entryPoint, fact, assumed, "endpointDelay: 5s");
    }),
  ];
}

function guess(
  { kind, namespace, name }: ObjectName,
  fact: Fact<unknown>,
  assumed: string,
  statement: string,
): readonly Guess[] {
  const { evidence, field, isStated } = fact;
  const override = `${displayName({ kind, namespace, name })}: { ${statement} }`;
  return isStated
    ? []
    : [{ kind, namespace, name, assumed, evidence, ...(field === undefined ? {} : { field }), override }];
}

/**
 * Returns the guesses about one program that affect the measured figures.
 *
 * @param failed the names of the services that lost requests in some incident
 */
function guessesAbout(
  program: Program,
  results: readonly IncidentResult[],
  failed: ReadonlySet<string>,
): readonly Guess[] {
  const { object, start, shutdown, preStop, quorum, single, needs } = program;
  const name = objectNameOf(object);
  const figures = results.flatMap(({ workloads }) => workloads.filter((one) => displayName(one) === displayName(name)));
  const fewest = Math.min(...figures.map(({ readyMin }) => readyMin));
  const isReplaced =
    figures.some(({ belowWantedSeconds }) => belowWantedSeconds > 0) ||
    results.some(({ target }) => includesTarget(target, displayName(name)));
  const isServed = results.some(({ services }) =>
    services.some(({ namespace, name }) => program.services.includes(`${namespace}/${name}`)),
  );
  const dropsRequests = figures.some(({ decidingField }) => decidingField?.endsWith("lifecycle.preStop"));
  // A reader expects a hook to take as long as its text sleeps.
  const writtenSeconds = (container: string) =>
    sleepOf(containersOf(object).find((one) => one.name === container)?.lifecycle?.preStop?.exec?.command ?? []) / 1e6;
  const found: Guess[] = [];
  const add = (fact: Fact<unknown>, assumed: string, statement: string, more: Pick<Guess, "service" | "isWeak"> = {}) =>
    found.push(...guess(name, fact, assumed, statement).map((one) => ({ ...one, ...more })));
  if (isReplaced) {
    if (start !== null) add(start, `takes ${start.value.seconds} s to start`, `start: ${start.value.seconds}s`);
    // Containers that share a configuration file get the same guess.
    for (const [seconds, [fact]] of Map.groupBy(shutdown, ({ value }) => value.seconds))
      add(fact!, `answers for ${seconds} s after SIGTERM`, `shutdown: ${seconds}s`);
    for (const fact of preStop) {
      const { seconds, container } = fact.value;
      if (seconds > 0 ? seconds !== writtenSeconds(container) : dropsRequests)
        add(fact, `spends ${seconds} s in the preStop hook of ${container}`, `preStop: ${seconds}s`);
    }
  }
  if (isServed && quorum !== null && figures.length > 0)
    add(quorum, `answers only while ${quorum.value.majority} of ${quorum.value.members} members run`, "quorum: false");
  if (isServed && single !== null && fewest === 0) add(single, "cannot have more replicas", "single: false");
  for (const fact of needs.filter(({ value }) => value.every((key) => failed.has(`Service ${key}`)))) {
    const others = needs.filter((one) => one !== fact && !one.isWeak).map(({ value }) => value[0]);
    const needed = `${fact.value.length > 1 ? "one of the Services" : "Service"} ${joinNames(fact.value, 2)}`;
    const weak = fact.isAwaited
      ? `waits for ${needed} at its start, and may need it later`
      : `may need ${needed}, which the figures leave out`;
    const statement = `needs: [${[...others, ...(fact.isWeak ? [fact.value[0]] : [])].join(", ")}]`;
    add(fact, fact.isWeak ? weak : `needs ${needed}`, statement, {
      ...(fact.value.length === 1 && !fact.isAwaited && { service: fact.value[0]! }),
      ...(fact.isWeak && { isWeak: fact.isWeak }),
    });
  }
  return found;
}
