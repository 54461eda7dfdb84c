import { displayNameOf } from "../../cluster/driver/names.ts";
import { comesFirst, hooksOf, isRecreatedByUpgrades } from "../../cluster/manifests/hooks.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { podSpecFieldOf } from "../../cluster/manifests/pod-specs.ts";
import { referencesIn } from "../references.ts";
import { besides, finding, ofKind, type Rule } from "./context.ts";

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
      const late = [...(account.name === "default" ? [] : [account]), ...referencesIn(hook)].flatMap(
        ({ kind, name, field }) => {
          const given = besides(hook, objects).filter((one) => one.kind === kind && one.metadata.name === name);
          return given.length > 0 && given.every((one) => hooksOf(one).length === 0)
            ? [{ object: given[0]!, field }]
            : [];
        },
      );
      return late.slice(0, 1).map(({ object, field }) =>
        finding(hook, "hook-before-its-objects", "warning", {
          field,
          text: `holds up a first installation: it needs ${displayNameOf(object)}, which is created only after this hook`,
          fix: "make that object an earlier hook, or run this one after the installation",
        }),
      );
    });

export const lastingHooks: Rule = (context) =>
  ["Deployment", "StatefulSet", "PersistentVolumeClaim"]
    .flatMap((kind) => ofKind(context, kind))
    .filter(isRecreatedByUpgrades)
    .map((hook) =>
      finding(hook, "recreated-by-upgrade", "warning", {
        field: "metadata.annotations",
        text: `is a hook, so each upgrade deletes it with ${podSpecOf(hook) === null ? "its data" : "all its pods at once"}, and creates it again`,
        fix: "remove the hook annotation",
      }),
    );
