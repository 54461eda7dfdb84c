import { type Command, Option } from "commander";

/** Adds the options that put real components in place of models. */
export function addRealOptions(command: Command): Command {
  const implying = (flags: string, description: string) => new Option(flags, description).implies({ real: true });
  return command
    .option(
      "--real",
      "run Kubernetes' own controllers in the suite control-plane, and its own scheduler in the suite scheduler, in place of their models; needs Go",
    )
    .addOption(implying("--kubernetes <dir>", "--real, with the source of this checkout instead of the pinned release"))
    .addOption(
      implying(
        "--compare",
        "--real, and report the first sync in which a controller's model would write something else",
      ),
    );
}
