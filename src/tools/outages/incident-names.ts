import { UsageError } from "../../loader/usage-error.ts";
import { combineIncidents, INCIDENTS, type Incident } from "./index.ts";

/** `node-lost`, or two that happen together: `node-drained+rollout`. */
export function parseIncidentNames(names: readonly string[] | undefined): readonly Incident[] {
  return names === undefined
    ? INCIDENTS
    : names.map((name) => {
        const [first, second, ...more] = name.split("+").map((part) => incidentNamed(part.trim()));
        if (more.length > 0) throw new UsageError(`--incidents ${name}: expected at most two that happen together`);
        return second === undefined ? first! : combineIncidents(first!, second);
      });
}

function incidentNamed(name: string): Incident {
  const known = INCIDENTS.find((incident) => incident.name === name);
  if (known !== undefined) return known;
  const names = INCIDENTS.map((incident) => incident.name).join(", ");
  throw new UsageError(`--incidents ${name}: expected one or more of ${names}, with commas between them`);
}
