import type { Micros } from "../../../models/kernel/index.ts";
import type { Job } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, keyOf, microsOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf } from "../../controllers/sync.ts";
import { watchExpectedActions } from "./expected-actions.ts";
import { finalConditionOf } from "./job-facts.ts";

const CONTROLLER = "ttl-after-finished";

/**
 * Checks that a finished Job is deleted when its time to live is over. The time to live may change, so the controller
 * must read the Job from the API before it deletes it.
 */
export const finishedJobsExpire: ClusterProperty = {
  id: "workloads/batch/finished-jobs-expire",
  kind: "always",
  components: ["ttl-after-finished"],
  summary: "A finished Job is deleted with its pods when its time to live is over, neither earlier nor much later.",
  source:
    'kubernetes API, JobSpec.ttlSecondsAfterFinished: "ttlSecondsAfterFinished after the Job finishes, it is eligible to be automatically deleted"; pkg/controller/ttlafterfinished, processJob',
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen(CONTROLLER, {
      requested({ leader, key, sent }, { request, wall }) {
        if (request.verb !== "delete") return;
        const say = (violation: string) => context.violate(`${leader.id} deletes Job ${key} ${violation}`);
        const live = sent.map(answerOf<Job>).findLast((job) => job !== null);
        if (!live) say("without reading its current time to live");
        else if (expiryOf(live) > wall) say("before its time to live is over");
        else if (request.options.preconditions?.uid !== live.metadata.uid) say("without naming its UID");
        else if (request.options.propagationPolicy !== "Foreground") say("before its pods");
      },
    });
    watchExpectedActions(context, CONTROLLER, ["jobs"], ({ view, timerWall }) =>
      view
        .all<Job>("jobs")
        .filter((job) => expiryOf(job) <= timerWall)
        .map((job) => [keyOf(job), `keeps Job ${keyOf(job)} although its time to live is over`]),
    );
    return leaders.with();
  },
};

function expiryOf(job: Job): Micros {
  const { ttlSecondsAfterFinished } = job.spec;
  const finishedAt = finalConditionOf(job)?.lastTransitionTime;
  if (ttlSecondsAfterFinished === undefined || finishedAt === undefined || isDeleting(job)) return Infinity;
  return microsOf(finishedAt) + ttlSecondsAfterFinished * 1_000_000;
}
