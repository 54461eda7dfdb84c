/**
 * The component of a rule, by which coverage reports group their rows. Result files have only the names of rules, and a
 * report loads no model, so the component follows from the name: it is the first part, with the exceptions below.
 */

/**
 * For each built-in model whose rule names do not begin with its folder name, the first segments that they use instead,
 * such as `vote` for Raft. Coverage reports group those rules under the model.
 */
const PREFIXES: Readonly<Record<string, readonly string[]>> = {
  raft: "append commit configuration election progress proposal read snapshot transfer vote".split(" "),
  network: ["dns", "traffic"],
};
const BUILT_IN_SUITES = /^(raft|store|control-plane|scheduler|network)$/;
/**
 * Rule names that reveal that a custom suite runs the built-in Raft or network model. Only then do coverage reports
 * group rules such as `vote/…` under those models; otherwise they are the user's own rules.
 */
const MARKERS = ["vote/pre-vote-refused-stale-term", "dns/headless"];

/**
 * Returns a function that names the component of a rule.
 *
 * @param suite the name of the suite, which is the component of a rule without a slash
 * @param rules the names of all rules of the suite
 */
export function componentsOfRules(suite: string, rules: readonly string[]): (rule: string) => string {
  const hasModels = BUILT_IN_SUITES.test(suite) || MARKERS.some((marker) => rules.includes(marker));
  // The clients of the store and of the API share some rule names, but no suite has both.
  const hasApiClient = rules.some((rule) => rule.startsWith("client/informer/"));
  return (rule) => {
    const parts = rule.split("/");
    if (parts.length === 1) return suite;
    if (hasApiClient && parts[0] === "client") return "machinery";
    const model = hasModels ? Object.keys(PREFIXES).find((name) => PREFIXES[name]!.includes(parts[0]!)) : undefined;
    return model ?? parts.slice(0, parts[0] === "controllers" ? 2 : 1).join("/");
  };
}
