import { type Command, Option } from "commander";

/** Adds the options that put real components in place of models. */
export function addRealOptions(command: Command): Command {
  const implying = (flags: string, description: string) => new Option(flags, description).implies({ real: true });
  return command
    .optionsGroup("Test the real etcd or Kubernetes:")
    .option(
      "--real",
      "run etcd itself in the suite store, Kubernetes' own controllers in control-plane, and its own scheduler in scheduler, in place of their models; needs Go",
    )
    .addOption(implying("--kubernetes <dir>", "--real, with the source of this checkout instead of the pinned release"))
    .addOption(
      implying("--etcd <source>", "--real, with this release of etcd, such as v3.5.4, or the source of this checkout"),
    )
    .addOption(
      implying(
        "--compare",
        "--real, and report the first sync in which a controller's model would write something else",
      ),
    );
}
