/** Checks the volumes of a pod (kubernetes pkg/apis/core/validation/validation.go, ValidateVolumes). */
import type { PersistentVolumeClaimSpec, Volume } from "../../machinery/kinds/index.ts";
import { validateTemplateMeta } from "./common.ts";
import { duplicate, type Errors } from "./fields.ts";
import { dnsLabel } from "./names.ts";
import { validateClaimSpec } from "./persistent-volume-claim.ts";
import { Place } from "./place.ts";
import { SOURCES, type SourceRule, validateSource } from "./volume-sources.ts";

const { image, ...others } = SOURCES;
const OF_PODS: Readonly<Record<string, SourceRule>> = { ...others, ephemeral: validateEphemeral, image: image! };

/** Checks the volumes of a pod, and returns the names of the valid ones. */
export function validateVolumes(volumes: readonly Volume[], field: string, errors: Errors): ReadonlySet<string> {
  const names = new Set<string>();
  for (const volume of new Place(volumes, field, errors).items) {
    const before = errors.length;
    validateSource(volume, OF_PODS, false);
    const name = volume.at("name");
    name.requireValid(dnsLabel);
    if (names.has(name.text)) errors.push(duplicate(name.path, name.text));
    if (errors.length === before) names.add(name.text);
  }
  return names;
}

function validateEphemeral(source: Place): void {
  const template = source.at("volumeClaimTemplate");
  if (!template.isSet) {
    template.missing();
    return;
  }
  validateTemplateMeta(template.at("metadata"));
  const { value = {}, path, errors } = template.at("spec");
  validateClaimSpec(value as PersistentVolumeClaimSpec, path, errors);
}
