import { redactingReplacer } from "../kubernetes/cluster/scenario/secrets.ts";
import { describeAction, describeOperations } from "../runner/web/actions.ts";
import type { DisplayedRun } from "../runner/web/recording.ts";

/** Describes a fault or an operation, without the values of Secrets. */
export function actionText(action: { readonly kind: string }): string {
  return describeAction(action, redactingReplacer);
}

/** Describes the operations of a scenario in the words of its run, without the values of Secrets. */
export function operationTexts(run: DisplayedRun): readonly string[] {
  return describeOperations(run, redactingReplacer).map(({ text }) => text);
}
