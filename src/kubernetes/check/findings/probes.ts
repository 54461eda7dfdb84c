/**
 * Rules for probes that depend on other pods. No incident shows these problems, because simulated probes only check
 * whether a program has started.
 */
import type { Service, StatefulSet } from "../../../../models/machinery/kinds/index.ts";
import { desiredPodCount } from "../../cluster/manifests/index.ts";
import { checksOtherMembers } from "../application/guesses/known-programs.ts";
import { findSetting, settingsOf } from "../application/guesses/settings.ts";
import { besides, runningContainersOf } from "../application/selection.ts";
import type { Finding } from "../result.ts";
import { finding, ofKind, type Rule } from "./context.ts";

/**
 * Reports a StatefulSet that may not recover after all its pods have stopped, because its probe needs other members.
 * Those members must be able to start, and to get DNS names, before any pod is ready.
 */
export const coldStarts: Rule = (context) =>
  ofKind<StatefulSet>(context, "StatefulSet").flatMap((set) => {
    const waits = runningContainersOf(set).some(
      (container) =>
        [container.readinessProbe, container.startupProbe].some((probe) => checksOtherMembers(container, probe)) &&
        findSetting(settingsOf(set, container, context.objects), /force_boot(?!=(no|false))/i) === undefined,
    );
    if (!waits || desiredPodCount(set) < 2) return [];
    const found: Finding[] = [];
    const deadlock = (field: string, why: string, fix: string) => {
      const text = `may not recover after all its pods have stopped: its probe needs other members, and ${why}`;
      found.push(finding(set, "members-wait-for-each-other", "warning", { field, key: field, text, fix }));
    };
    if (set.spec.podManagementPolicy !== "Parallel")
      deadlock(
        "spec.podManagementPolicy",
        "OrderedReady starts none before the first is ready",
        "set podManagementPolicy: Parallel",
      );
    const services = besides(set, ofKind<Service>(context, "Service"));
    const peers = services.find(({ metadata }) => metadata.name === set.spec.serviceName);
    if (peers !== undefined && peers.spec.publishNotReadyAddresses !== true)
      deadlock(
        "spec.serviceName",
        "they have no DNS names before they are ready",
        `set publishNotReadyAddresses: true in Service ${peers.metadata.name}`,
      );
    return found;
  });
