import { describe, expect, test } from "vitest";
import {
  ACCOUNT_NAME_ANNOTATION,
  ACCOUNT_UID_ANNOTATION,
  TOKEN_SECRET_TYPE,
} from "../../../models/machinery/well-known.ts";
import { type Loose, objectOf, withMeta } from "../../cluster/testing.ts";
import { deleting, TermStory } from "../lifecycle/testing.ts";
import { rolesAreAggregated } from "./roles-are-aggregated.ts";
import { tokensFollowAccounts } from "./tokens-follow-accounts.ts";

describe("roles-are-aggregated", () => {
  const [GET, LIST] = ["get", "list"].map((verb) => ({ apiGroups: [""], resources: ["pods"], verbs: [verb] }));
  const labels = { aggregate: "true" };
  const role = (name: string, more: Loose) => objectOf("ClusterRole", name, more, "rbac.authorization.k8s.io/v1");
  const selected = role("selected", { metadata: { labels }, rules: [GET] });
  // It matches its own selector, which must not keep its old rules alive.
  const view = (...rules: readonly Loose[]) =>
    role("view", { metadata: { labels }, aggregationRule: { clusterRoleSelectors: [{ matchLabels: labels }] }, rules });
  const story = (aggregated: Loose) =>
    new TermStory(rolesAreAggregated, "clusterrole-aggregation").put(
      selected,
      role("other", { rules: [LIST] }),
      aggregated,
    );

  test("only an aggregated role is written, with exactly the rules that it selects", () => {
    const gives = (target: Loose, ...rules: readonly Loose[]) =>
      story(view()).asks("patch", target, { patch: { rules } }).violated;
    const SAID = /^gives ClusterRole view the wrong rules: expected .*"get".*, got /;
    expect(gives(view(), GET)).toBeNull();
    expect(gives(view())).toMatch(SAID);
    expect(gives(view(), GET, LIST)).toMatch(SAID);
    expect(gives(selected, GET)).toBe("writes ClusterRole selected, which aggregates nothing");
  });

  test("violated when a rule stays missing or superfluous", () => {
    const SAID = /^has not aggregated the rules of ClusterRole view/;
    expect(story(view(GET)).after(5).violated).toBeNull();
    expect(story(view()).after(5).violated).toMatch(SAID);
    expect(story(view(GET)).remove(selected).after(5).violated).toMatch(SAID);
  });
});

describe("tokens-follow-accounts", () => {
  const account = objectOf("ServiceAccount", "robot");
  const successor = withMeta(account, { uid: "successor" });
  const annotations = { [ACCOUNT_NAME_ANNOTATION]: "robot", [ACCOUNT_UID_ANNOTATION]: account.metadata.uid };
  const empty = objectOf("Secret", "token", { metadata: { annotations }, type: TOKEN_SECRET_TYPE });
  const secret = { ...empty, data: { token: "dG9rZW4=" } };
  const story = (...objects: readonly Loose[]) =>
    new TermStory(tokensFollowAccounts, "serviceaccount-token").put(...objects);

  test("a Secret is deleted only after the server has said that its account is gone", () => {
    const SAID = "deletes Secret default/token without being told that its account is gone";
    const deletes = (run: TermStory) => run.asks("delete", secret).violated;
    expect(deletes(story(secret).asks("get", account))).toBeNull();
    expect(deletes(story(successor, secret).asks("get", account))).toBeNull();
    expect(deletes(story(account, secret).asks("get", account))).toBe(SAID);
    expect(deletes(story(secret))).toBe(SAID);
  });

  test("violated when a Secret outlives its account", () => {
    const SAID = /^has not deleted Secret default\/token, whose account is gone/;
    expect(story(account, secret).after(5).violated).toBeNull();
    expect(story(deleting(secret, "example.com/other")).after(5).violated).toBeNull();
    expect(story(secret).after(5).violated).toMatch(SAID);
    expect(story(successor, secret).after(5).violated).toMatch(SAID);
  });

  test("violated when a Secret of the token type gets no token", () => {
    expect(story(account, { ...empty, type: "Opaque" }).after(5).violated).toBeNull();
    expect(story(account, empty).after(5).violated).toMatch(/^has not put a token into Secret default\/token/);
  });
});
