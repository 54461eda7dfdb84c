import type { KubeObject } from "../../../machinery/kinds/index.ts";
import type { Defined } from "./definition.ts";

const NAMES = [
  ["plural", "PluralConflict"],
  ["singular", "SingularConflict"],
  ["shortNames", "ShortNamesConflict"],
  ["kind", "KindConflict"],
  ["listKind", "ListKindConflict"],
] as const;

type Names = { readonly [name in (typeof NAMES)[number][0]]?: string | readonly string[] };

/**
 * A new definition as its group accepts it. If another definition has one of its names, the resource is not served
 * (controller/status/naming_controller.go, calculateNamesAndConditions). In the real server, it is once the other definition is gone;
 * here, it has to be created again.
 */
export function withAcceptedNames(definition: KubeObject, others: readonly KubeObject[]): KubeObject {
  const { spec, status } = definition as Defined;
  // Validation refuses it.
  if (typeof spec?.names !== "object" || spec.names === null) return definition;
  const inGroup = (others as readonly Defined[]).filter(
    (other) => other.spec.group === spec.group && other.metadata.name !== definition.metadata.name,
  );
  const accepted = inGroup.map((other) => (other.status?.acceptedNames ?? {}) as Names);
  const resources = accepted.flatMap(({ plural = [], singular = [], shortNames = [] }) =>
    [plural, singular, shortNames].flat(),
  );
  const kinds = accepted.flatMap(({ kind = [], listKind = [] }) => [kind, listKind].flat());
  const wanted = spec.names as Names;
  let conflict: { readonly reason: string; readonly message: string } | null = null;
  const names: Record<string, unknown> = { plural: "", kind: "" };
  for (const [name, reason] of NAMES) {
    const taken = [wanted[name] ?? []]
      .flat()
      .filter((one) => (name === "kind" || name === "listKind" ? kinds : resources).includes(one));
    const message = taken.map((one) => `${JSON.stringify(one)} is already in use`).join(", ");
    if (taken.length > 0) conflict = { reason, message };
    else if (wanted[name] !== undefined) names[name] = wanted[name];
  }
  if (conflict === null) return definition;
  const refused = { NamesAccepted: conflict, Established: NOT_ACCEPTED };
  const conditions = (status?.conditions ?? []).map((condition) => ({
    ...condition,
    status: "False",
    ...refused[condition.type as keyof typeof refused],
  }));
  return { ...definition, status: { ...status, conditions, acceptedNames: names } } as KubeObject;
}

const NOT_ACCEPTED = { reason: "NotAccepted", message: "not all names are accepted" };
