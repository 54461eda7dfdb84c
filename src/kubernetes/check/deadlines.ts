import { findCondition } from "../../../models/machinery/conditions.ts";
import type { Deployment } from "../../../models/machinery/kinds/index.ts";
import { displayName, displayNameOf, objectNameOf } from "../cluster/driver/names.ts";
import type { Finding } from "./result.ts";
import type { Trial } from "./trial.ts";

export const SHORT_DEADLINE = "short-deadline";

/** Finds Deployments that become available only after they have exceeded their progress deadline. */
export class ProgressDeadlines {
  readonly #startMs: number;
  readonly #missed = new Map<string, { readonly after: number; readyAfter: number }>();

  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  observe(trial: Trial): void {
    const seconds = Math.round((trial.nowMs - this.#startMs) / 1000);
    for (const deployment of trial.objects<Deployment>("deployments")) {
      const name = displayNameOf(deployment);
      const { conditions, availableReplicas = 0 } = deployment.status ?? {};
      const missed = this.#missed.get(name);
      if (missed === undefined) {
        if (findCondition(conditions, "Progressing")?.reason === "ProgressDeadlineExceeded")
          this.#missed.set(name, { after: seconds, readyAfter: 0 });
      } else if (missed.readyAfter === 0 && availableReplicas >= (deployment.spec.replicas ?? 1))
        missed.readyAfter = seconds;
    }
  }

  findings(trial: Trial): readonly Finding[] {
    return trial.objects<Deployment>("deployments").flatMap((deployment) => {
      const name = objectNameOf(deployment);
      const { after = 0, readyAfter = 0 } = this.#missed.get(displayName(name)) ?? {};
      const { progressDeadlineSeconds: deadline } = deployment.spec;
      const text = `is reported as failed after ${after} s, and is ready after ${readyAfter} s: kubectl rollout status gives up too early (spec.progressDeadlineSeconds: ${deadline})`;
      const fix = "raise spec.progressDeadlineSeconds";
      return readyAfter === 0 ? [] : { ...name, id: SHORT_DEADLINE, text, fix, severity: "warning" };
    });
  }
}
