/** The fault points and services of a suite, and what its clients were told, for all report formats. */
import { describeCounts } from "../harness/client-tally.ts";
import { describeTried } from "../harness/fault-plan.ts";
import type { SuiteResult } from "../harness/result.ts";

/** Sentences such as `Answers: 200 × 31, 503 × 2.`; none for a suite without a program. */
export function describeClients({
  clients: tally = {},
  engines = {},
  faultPoints = {},
}: SuiteResult): readonly string[] {
  const services = Object.entries(engines).map(([host, engine]) => `${host} is ${engine}`);
  const tables = Object.entries({ Answers: tally.answers, Probes: tally.probes, Clients: tally.clients });
  return [
    ...(Object.keys(faultPoints).length > 0 ? [`Fault points: ${describeTried(faultPoints)}.`] : []),
    ...(services.length > 0 ? [`Services: ${services.join(", ")}.`] : []),
    ...tables.flatMap(([name, counts]) => (counts === undefined ? [] : `${name}: ${describeCounts(counts)}.`)),
  ];
}

/** A heading, and the answers and the program's output that show why nothing succeeded; null if something did. */
export function sampleOf({
  clients,
}: SuiteResult): { readonly heading: string; readonly lines: readonly string[] } | null {
  if (clients?.sample === undefined) return null;
  const { faults, lines } = clients.sample;
  const isLocal = lines.some((line) => /ECONNREFUSED (127\.0\.0\.1|::1|localhost)/.test(line));
  const hints = isLocal
    ? ["Each service has a host of its own. Connect to its name, or list it in the option localhost."]
    : [];
  return {
    heading: `Answers and output of a run ${faults === 0 ? "without" : "with"} faults`,
    lines: [...lines, ...hints],
  };
}
