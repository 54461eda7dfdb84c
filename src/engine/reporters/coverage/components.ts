/**
 * The component of a rule, by which coverage reports group their rows. Result files have only the names of rules, and a
 * report loads no model, so the component follows from the name: it is the first part, with the exceptions below.
 */

/** A built-in model whose rules do not begin with the name of its folder. */
interface Exception {
  readonly component: string;
  /** A rule that only this model has. A suite without it keeps the first parts, which may be those of a user's rules. */
  readonly marker: string;
  readonly prefixes: readonly string[];
}

const EXCEPTIONS: readonly Exception[] = [
  {
    component: "raft",
    marker: "vote/pre-vote-refused-stale-term",
    prefixes: "append commit configuration election progress proposal read snapshot transfer vote".split(" "),
  },
  { component: "network", marker: "dns/headless", prefixes: ["dns", "traffic"] },
  { component: "machinery", marker: "client/informer/bookmark", prefixes: ["client"] },
];

/**
 * Returns a function that names the component of a rule.
 *
 * @param suite the name of the suite, which is the component of a rule without a slash
 * @param rules the names of all rules of the suite
 */
export function componentsOfRules(suite: string, rules: readonly string[]): (rule: string) => string {
  const exceptions = EXCEPTIONS.filter(({ marker }) => rules.includes(marker));
  return (rule) => {
    const parts = rule.split("/");
    if (parts.length === 1) return suite;
    const exception = exceptions.find(({ prefixes }) => prefixes.includes(parts[0]!));
    return exception?.component ?? parts.slice(0, parts[0] === "controllers" ? 2 : 1).join("/");
  };
}
