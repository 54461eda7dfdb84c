import { DEFINITIONS } from "../../../models/machinery/resources.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isTrue } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { checkedBy } from "./writes.ts";

/**
 * The groups of name fields within which two CustomResourceDefinitions can conflict: the names of resources, and the
 * names of kinds.
 */
const RIVAL_FIELDS = [
  ["plural", "singular", "shortNames"],
  ["kind", "listKind"],
];

/**
 * Checks that a CustomResourceDefinition only gets names that are free in its group. Two servers can accept the same
 * name at the same time, so each decision is checked against the objects that its server could have known.
 */
export const definitionsGetFreeNames: ClusterProperty = {
  id: "apiserver/admission/definitions-get-free-names",
  summary:
    "A new CustomResourceDefinition gets no name that another of its group has, and is not established if it asks for one. Its names are refused for no other reason.",
  source: "kubernetes apiextensions-apiserver pkg/controller/status/naming_controller.go, calculateNamesAndConditions",
  ...checkedBy({
    resources: [DEFINITIONS],
    verb: "create",
    differenceOf({ admitted: { metadata, spec, status = {} } }, known) {
      const held = known
        .list(DEFINITIONS)
        .filter((other) => other.spec.group === spec.group && other.metadata.name !== metadata.name)
        .map((other) => other.status?.acceptedNames);
      const [given, wanted] = [status.acceptedNames, spec.names].map((names) => takenAmong(names, held));
      const { conditions = [] } = status;
      if (given !== undefined) return `it gets the name ${given}, which another definition has`;
      if (wanted !== undefined)
        return ["NamesAccepted", "Established"].some((type) => isTrue(conditions, type))
          ? `it counts as accepted while another definition has its name ${wanted}`
          : null;
      const isRefused = conditions.some((one: Value) => one.type === "NamesAccepted" && one.status === "False");
      return isRefused ? "it is denied names that are free" : null;
    },
  }),
};

function takenAmong(names: Value, held: readonly Value[]): string | undefined {
  return RIVAL_FIELDS.flatMap((fields) => {
    const namesIn = (one: Value): readonly string[] => fields.flatMap((field) => one?.[field] || []);
    return namesIn(names).filter((name) => held.flatMap(namesIn).includes(name));
  })[0];
}
