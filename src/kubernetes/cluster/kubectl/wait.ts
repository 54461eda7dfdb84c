import type { Condition, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { kindName, parseResourceArgs, selectObjects } from "./resources.ts";
import { CommandError, type CommandResult, type ParsedCommand } from "./types.ts";

interface WithStatus extends KubeObject {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** kubectl wait --for=condition=NAME[=VALUE] or --for=delete (kubectl pkg/cmd/wait). */
export function kubectlWait(given: ParsedCommand): CommandResult {
  const { words, flags, view } = given;
  const wanted = flags.text("for") ?? "";
  const [, type, status = "true"] = /^condition=([^=]+)(?:=(.+))?$/i.exec(wanted) ?? [];
  if (type === undefined && wanted !== "delete")
    throw new CommandError("error: expected --for=condition=NAME, such as --for=condition=Ready, or --for=delete");
  const picked = parseResourceArgs(view, words);
  const found = picked.map((one) => ({ resource: one.resource, ...selectObjects(given, one) }));
  const missing = found.flatMap((one) => one.missing);
  if (missing.length > 0 && type !== undefined) throw new CommandError(missing.join("\n"));
  const awaited = found.flatMap(({ resource, objects }) =>
    objects.map(({ metadata: { uid, name } }) => ({ resource, uid, name })),
  );
  if (awaited.length === 0) throw new CommandError("error: no matching resources found");
  const endUs = view.wallUs + Math.round(1_000_000 * (flags.seconds("timeout") ?? 30));
  let left = awaited;
  return {
    kind: "follows",
    following: {
      look(now) {
        const isMet = ({ resource, uid }: (typeof awaited)[number]) => {
          const object = now.objects<WithStatus>(resource.name).find(({ metadata }) => metadata.uid === uid);
          if (type === undefined) return object === undefined;
          const condition = object?.status?.conditions?.find((one) => one.type.toLowerCase() === type.toLowerCase());
          return condition?.status.toLowerCase() === status.toLowerCase();
        };
        const met = left.filter(isMet);
        left = left.filter((one) => !met.includes(one));
        const lines = met.map(({ resource, name }) => `${kindName(resource)}/${name} condition met`);
        const isLate = left.length > 0 && now.wallUs >= endUs;
        if (isLate)
          for (const { resource, name } of left)
            lines.push(`error: timed out waiting for the condition on ${resource.plural}/${name}`);
        return { text: lines.join("\n"), hasEnded: left.length === 0 || isLate };
      },
    },
  };
}
