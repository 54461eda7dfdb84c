import { emptyOrderedMap, mapEach, mapGet, type OrderedMap } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { Informer } from "../../../models/machinery/client/types.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { informerOf } from "../../cluster/informers.ts";
import type { ClusterLedger } from "../../cluster/ledger.ts";

const NOTHING = emptyOrderedMap<KubeObject>();

/** The contents of a component's informers at one moment. */
export class Views {
  readonly informers: readonly Informer[];

  constructor(informers: readonly Informer[]) {
    this.informers = informers;
  }

  objects(resource: ResourceName): OrderedMap<KubeObject> {
    return informerOf(this.informers, resource)?.objects ?? NOTHING;
  }

  get<O extends KubeObject>(resource: ResourceName, key: string): O | undefined {
    return mapGet(this.objects(resource), key) as O | undefined;
  }

  all<O extends KubeObject>(resource: ResourceName): readonly O[] {
    const found: O[] = [];
    mapEach(this.objects(resource), "", null, (object) => {
      found.push(object as O);
    });
    return found;
  }

  /** Whether the informer of a resource has seen its last change. */
  isCurrent(resource: ResourceName, ledger: ClusterLedger): boolean {
    return Number(informerOf(this.informers, resource)?.resourceVersion ?? 0) >= ledger.lastRevision(resource);
  }
}

/** The revision of the store at which this version of an object was written. */
export function versionOf({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

export function hasFinalizer({ metadata }: KubeObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true;
}
