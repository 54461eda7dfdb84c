import type { Pod } from "../../machinery/kinds/index.ts";
import { quotient } from "../framework/arithmetic.ts";
import { type Plugin, SCORE_MAX } from "../framework/plugin.ts";

const MEBI = 2 ** 20;
const LEAST_BYTES = 23 * MEBI;
const MOST_BYTES_EACH = 1000 * MEBI;

/** The images that a pod needs: names with their tags, one for each container and image volume. */
interface Images {
  readonly names: readonly string[];
  readonly containers: number;
}

/**
 * Prefers nodes that have the images of the pod already (plugins/imagelocality/image_locality.go). The size of each
 * image counts in proportion to the share of nodes that have it.
 */
export const imageLocality: Plugin<never, Images> = {
  name: "ImageLocality",
  preScore: ({ pod, snapshot }) => {
    const { names, containers } = imagesOf(pod.pod);
    // An image that no node has adds nothing to any score.
    return { status: null, state: { names: names.filter((name) => Object.hasOwn(snapshot.images, name)), containers } };
  },
  score: (state, { snapshot }, { images }) => {
    const { names, containers } = state!;
    let bytes = 0;
    for (const name of names)
      if (Object.hasOwn(images, name))
        bytes += Math.trunc(images[name]! * (snapshot.images[name]! / snapshot.nodes.length));
    return scoreOf(bytes, containers);
  },
};

function scoreOf(bytes: number, containers: number): number {
  const most = MOST_BYTES_EACH * containers;
  const bounded = Math.min(Math.max(bytes, LEAST_BYTES), most);
  return most === LEAST_BYTES ? 0 : quotient(SCORE_MAX * (bounded - LEAST_BYTES), most - LEAST_BYTES);
}

/**
 * Returns the images of a pod's init containers, containers and image volumes. Image volumes are not counted as
 * containers, so they do not raise the bounds of the score (image_locality.go, sumImageScores).
 */
function imagesOf({ spec }: Pod): Images {
  const names: string[] = [];
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  for (const { image } of containers) names.push(normalisedImageName(image ?? ""));
  for (const volume of spec.volumes ?? []) {
    const source = volume["image"] as { readonly reference?: string } | undefined;
    if (source === undefined || source === null) continue;
    names.push(normalisedImageName(source.reference ?? ""));
  }
  return { names, containers: containers.length };
}

/** Adds `latest` if there is no tag (image_locality.go, normalizedImageName). */
function normalisedImageName(name: string): string {
  return name.lastIndexOf(":") <= name.lastIndexOf("/") ? `${name}:latest` : name;
}
