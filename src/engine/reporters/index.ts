import type { CampaignResult } from "../harness/results/result.ts";
import { renderJunit } from "./junit.ts";
import { renderMarkdown } from "./markdown.ts";

/** A format in which the result of a campaign can be written to a file. */
interface Reporter {
  /**
   * The name of the format. It is both the option of `run` that takes the output file, and the value for `report
   * --format`.
   */
  readonly name: string;
  /** The description of the option in `run --help`. */
  readonly description: string;
  readonly render: (result: CampaignResult) => string;
}

/** All file formats. To add one, write its module and add a row: `run` and `report` take their options from here. */
export const REPORTERS = [
  { name: "json", description: "write the whole result as JSON", render: renderJson },
  { name: "junit", description: "write JUnit XML, with one test case per property", render: renderJunit },
  {
    name: "markdown",
    description: "write a summary in Markdown, for example to $GITHUB_STEP_SUMMARY",
    render: renderMarkdown,
  },
] as const satisfies readonly Reporter[];

export type FileFormat = (typeof REPORTERS)[number]["name"];

/** Renders the whole result as JSON. `seatrial schema result` documents its fields. */
export function renderJson(result: CampaignResult): string {
  return `${JSON.stringify(result, null, 2)}\n`;
}
