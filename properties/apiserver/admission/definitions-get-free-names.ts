import { DEFINITIONS } from "../../../models/machinery/resources.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isTrue } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { monitorOf } from "./writes.ts";

/** The names of resources compete with each other, and so do those of kinds. */
const RIVAL_FIELDS = [
  ["plural", "singular", "shortNames"],
  ["kind", "listKind"],
];

/** Two servers can accept the same name at once, so this judges a decision by what its server could know. */
export const definitionsGetFreeNames: ClusterProperty = {
  id: "apiserver/admission/definitions-get-free-names",
  kind: "always",
  summary:
    "A new CustomResourceDefinition gets no name that another of its group has, and is not established if it asks for one. Its names are refused for no other reason.",
  source: "kubernetes apiextensions-apiserver pkg/controller/status/naming_controller.go, calculateNamesAndConditions",
  monitor: monitorOf({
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
