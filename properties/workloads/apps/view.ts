import { mapEach, mapGet } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import { ORPHAN_PREFIX } from "../../../models/machinery/client/indexers.ts";
import type { Informer } from "../../../models/machinery/client/types.ts";
import type { KubeObject, LabelSelector } from "../../../models/machinery/kinds/index.ts";
import { informerOf } from "../../cluster/informers.ts";
import { joinKey, selects, uidOf } from "../../cluster/objects.ts";

/** An object that selects and owns others. */
export type Owner = KubeObject & { readonly spec: { readonly selector: LabelSelector } };

/** The caches of a controller manager at one moment. */
export class View {
  readonly #informers: readonly Informer[];

  constructor(informers: readonly Informer[]) {
    this.#informers = informers;
  }

  informer(resource: ResourceName): Informer | undefined {
    return informerOf(this.#informers, resource);
  }

  get<O extends KubeObject>(resource: ResourceName, namespace: string | undefined, name: string): O | undefined {
    const informer = this.informer(resource);
    return informer && (mapGet(informer.objects, joinKey(namespace, name)) as O | undefined);
  }

  /** All objects of a resource, or those of one namespace. */
  list<O extends KubeObject>(resource: ResourceName, namespace?: string): O[] {
    const found: O[] = [];
    const informer = this.informer(resource);
    const [from, to] = namespace === undefined ? ["", null] : [`${namespace}/`, `${namespace}0`];
    if (informer !== undefined) mapEach(informer.objects, from, to, (object) => void found.push(object as O));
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
}
