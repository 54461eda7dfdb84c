import { expect, test } from "vitest";
import type { Pod } from "../../machinery/kinds/index.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { strategyFor } from "./index.ts";

const strategy = strategyFor(resourceNamed("pods"));

function created(spec: object): Pod {
  const metadata = { name: "p", namespace: "default", labels: { app: "web", tier: "a" } };
  const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [{ name: "c", image: "i" }], ...spec } };
  return strategy.prepareForCreate(strategy.defaults(pod)) as Pod;
}

const spread = (labelSelector: object, matchLabelKeys: unknown) => ({
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector, matchLabelKeys },
  ],
});

test("a new pod's values of the label keys are added to its selectors", () => {
  const keys = { matchLabelKeys: ["app", "absent"], mismatchLabelKeys: ["tier"] };
  const term = { topologyKey: "zone", labelSelector: {}, ...keys };
  const terms = (one: object) => ({
    requiredDuringSchedulingIgnoredDuringExecution: [one],
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: one }],
  });
  const pod = created({ affinity: { podAffinity: terms(term), podAntiAffinity: terms(term) }, ...spread({}, ["app"]) });
  const same = { key: "app", operator: "In", values: ["web"] };
  const other = { key: "tier", operator: "NotIn", values: ["a"] };
  const merged = terms({ ...term, labelSelector: { matchExpressions: [same, other] } });
  expect(pod.spec.affinity).toEqual({ podAffinity: merged, podAntiAffinity: merged });
  expect(pod.spec.topologySpreadConstraints![0]!.labelSelector).toEqual({ matchExpressions: [same] });
  expect(strategy.validate(pod)).toEqual([]);
});

test.each([{ matchLabels: { app: "web" } }, { matchExpressions: [{ key: "app", operator: "Exists" }] }])(
  "a key that the selector %j already has is refused",
  (selector) => {
    expect(strategy.validate(created(spread(selector, ["app"])))).toMatchObject([
      { message: 'Invalid value: "app": exists in both matchLabelKeys and labelSelector' },
    ]);
  },
);

test("keys of a wrong type are reported", () => {
  expect(strategy.validate(created(spread({}, "app")))).toHaveLength(1);
});
