import { emptyOrderedMap, mapEach, mapGet, type OrderedMap } from "../../models/kernel/index.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import { ORPHAN_PREFIX } from "../../models/machinery/client/indexers.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { KubeObject, LabelSelector } from "../../models/machinery/kinds/index.ts";
import { informerOf } from "./informers.ts";
import type { ClusterLedger } from "./ledger.ts";
import { joinKey, selects, uidOf } from "./objects.ts";

/** An object that selects and owns others. */
export type Owner = KubeObject & { readonly spec: { readonly selector: LabelSelector } };

const NOTHING = emptyOrderedMap<KubeObject>();

/** The contents of a component's informers at one moment. */
export class View {
  readonly informers: readonly Informer[];

  constructor(informers: readonly Informer[]) {
    this.informers = informers;
  }

  informer(resource: ResourceName): Informer | undefined {
    return informerOf(this.informers, resource);
  }

  objects(resource: ResourceName): OrderedMap<KubeObject> {
    return this.informer(resource)?.objects ?? NOTHING;
  }

  get<O extends KubeObject>(resource: ResourceName, key: string): O | undefined {
    return mapGet(this.objects(resource), key) as O | undefined;
  }

  named<O extends KubeObject>(resource: ResourceName, namespace: string | undefined, name: string): O | undefined {
    return this.get<O>(resource, joinKey(namespace, name));
  }

  /** All objects of a resource, or those of one namespace. */
  all<O extends KubeObject>(resource: ResourceName, namespace?: string): O[] {
    const found: O[] = [];
    const [from, to] = namespace === undefined ? ["", null] : [`${namespace}/`, `${namespace}0`];
    mapEach(this.objects(resource), from, to, (object) => void found.push(object as O));
    return found;
  }

  /** The objects that name this UID as their controller. */
  controlledBy<O extends KubeObject>(resource: ResourceName, uid: string): O[] {
    const found: O[] = [];
    const informer = this.informer(resource);
    const keys = informer?.indexes.byController && mapGet(informer.indexes.byController, uid);
    if (informer !== undefined && keys !== undefined)
      mapEach(keys, "", null, (_true, key) => void found.push(mapGet(informer.objects, key) as O));
    return found;
  }

  /** The objects that an owner controls and selects. */
  membersOf<O extends KubeObject>(resource: ResourceName, owner: Owner): O[] {
    const controlled = this.controlledBy<O>(resource, uidOf(owner));
    return controlled.filter(({ metadata }) => selects(owner.spec.selector, metadata.labels));
  }

  /** The objects without a controller that an owner selects. */
  orphansFor<O extends KubeObject>(resource: ResourceName, owner: Owner): O[] {
    const orphans = this.controlledBy<O>(resource, `${ORPHAN_PREFIX}${owner.metadata.namespace}`);
    return orphans.filter(({ metadata }) => selects(owner.spec.selector, metadata.labels));
  }

  /** Whether the informer of a resource has seen its last change. */
  isCurrent(resource: ResourceName, ledger: ClusterLedger): boolean {
    return Number(this.informer(resource)?.resourceVersion ?? 0) >= ledger.lastRevision(resource);
  }
}
