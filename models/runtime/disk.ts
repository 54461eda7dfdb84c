import { type DiskFormat, unreachable } from "../kernel/index.ts";
import type { RuntimeDurable, RuntimeRecord, RuntimeTypes } from "./types.ts";

/**
 * The disk format of a runtime, which models the files of the daemon and its shims under /var/lib and /run. A crash
 * never leaves a partial record.
 */
export const runtimeDisk: DiskFormat<RuntimeTypes> = {
  empty: { hostBoots: 0, sandboxes: [], containers: [], images: [], lastAddress: 0, podCIDR: "" },
  write(durable: RuntimeDurable, record: RuntimeRecord): RuntimeDurable {
    switch (record.kind) {
      case "booted":
        return { ...durable, hostBoots: record.hostBoots };
      case "sandbox": {
        const sandboxes = withItem(durable.sandboxes, record.sandbox);
        return { ...durable, sandboxes, lastAddress: record.lastAddress };
      }
      case "container":
        return { ...durable, containers: withItem(durable.containers, record.container) };
      case "containerRemoved":
        return { ...durable, containers: durable.containers.filter(({ id }) => id !== record.id) };
      case "sandboxRemoved":
        return { ...durable, sandboxes: durable.sandboxes.filter(({ id }) => id !== record.id) };
      case "image":
        return { ...durable, images: [...durable.images, record.image] };
      case "network":
        return { ...durable, podCIDR: record.podCIDR, lastAddress: 0 };
      default:
        return unreachable(record);
    }
  },
  pieces: (record) => [record],
  syncsAtBoot: true,
};

/** Replaces the item with the same id, or appends the new one. */
export function withItem<T extends { readonly id: string }>(items: readonly T[], item: T): readonly T[] {
  const at = items.findIndex(({ id }) => id === item.id);
  return at < 0 ? [...items, item] : items.with(at, item);
}
