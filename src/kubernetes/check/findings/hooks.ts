import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { comesFirst, hooksOf, isRecreatedByUpgrades } from "../../cluster/manifests/hooks.ts";
import { podSpecFieldOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { besides } from "../application/selection.ts";
import { referencesIn } from "../references.ts";
import type { Finding } from "../result.ts";
import { finding, ofKind, type Rule } from "./context.ts";

/**
 * Reports an installation hook that needs an object which is created only after the hook. The simulation cannot show
 * this, because it applies all objects at once.
 */
export const earlyHooks: Rule = ({ workloads, objects }) =>
  workloads
    .filter((workload) => (workload.kind === "Job" || workload.kind === "Pod") && comesFirst(workload))
    .flatMap((hook) => {
      const account = {
        kind: "ServiceAccount",
        name: podSpecOf(hook)?.serviceAccountName,
        field: `${podSpecFieldOf(hook)}.serviceAccountName`,
      };
      for (const { kind, name, field } of [...(account.name === "default" ? [] : [account]), ...referencesIn(hook)]) {
        const given = besides(hook, objects).filter((one) => one.kind === kind && one.metadata.name === name);
        if (given.length === 0 || given.some((one) => hooksOf(one).length > 0)) continue;
        return finding(hook, "hook-before-its-objects", "warning", {
          field,
          text: `holds up a first installation: it needs ${displayNameOf(given[0]!)}, which is created only after this hook`,
          fix: "make that object an earlier hook, or run this one after the installation",
        });
      }
      return [];
    });

const REPORTED_HOOKS: readonly string[] = ["Deployment", "StatefulSet", "PersistentVolumeClaim"];

export const lastingHooks: Rule = (context) =>
  REPORTED_HOOKS.flatMap((kind) => ofKind(context, kind)).flatMap(recreatedHook);

/** Returns the same warning for objects of other kinds, such as Services. It matters only to a limit on them. */
export function otherLastingHooks(objects: readonly KubeObject[]): readonly Finding[] {
  return objects.filter(({ kind }) => !REPORTED_HOOKS.includes(kind)).flatMap(recreatedHook);
}

function recreatedHook(hook: KubeObject): readonly Finding[] {
  if (!isRecreatedByUpgrades(hook)) return [];
  const withData = hook.kind === "PersistentVolumeClaim" ? " with its data" : "";
  return [
    finding(hook, "recreated-by-upgrade", "warning", {
      field: "metadata.annotations",
      text: `is a hook, so each upgrade deletes it${podSpecOf(hook) === null ? withData : " with all its pods at once"}, and creates it again`,
      fix: "remove the hook annotation",
    }),
  ];
}
