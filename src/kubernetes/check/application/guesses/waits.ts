/** Finds the hosts for which the init containers of a pod wait, as in `until nc -z db 5432; do sleep 1; done`. */

import type { Container, KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { podSpecOf } from "../../../cluster/manifests/index.ts";
import { fieldOfContainer } from "../selection.ts";
import type { Fact } from "../types.ts";
import { imageNameOf } from "./known-programs.ts";
import { settingsOf } from "./settings.ts";

/** Matches a program that fails or blocks until a host answers, or the network redirection of bash. */
const WAIT_COMMAND =
  /(?:^|[\s/("'`])(?:nc|ncat|netcat|wget|curl|nslookup|dig|getent|ping|telnet|pg_isready|psql|mysql(?:admin)?|mariadb(?:-admin)?|(?:redis|valkey)-cli|mongo(?:sh)?|grpc[-_]health[-_]probe|dockerize|wait4x|wait[-_]?for[\w.-]*)\s|\/dev\/tcp\//;
/** Matches the flags whose value is a user, a database or a file, and may have the name of a Service by chance. */
const OTHER_VALUE = /\s(?:-[UudOo]|--(?:user(?:name)?|dbname|output))[\s=]+\S+/g;
/** Matches a word that is a host name or an address, and captures the host. */
const ADDRESS = /^(?:--?[\w-]+=|-h)?(?:\w+:\/\/(?:\S*@)?)?([a-z][a-z0-9-]*(?:\.[a-z0-9-]+)*)(?:[.:/]|$)/;

export function awaitedHosts(workload: KubeObject, objects: readonly KubeObject[]): readonly Fact<string>[] {
  // A sidecar does not hold up the pod until it ends.
  const inits = (podSpecOf(workload)?.initContainers ?? []).filter((one) => !("restartPolicy" in one));
  return inits.flatMap((container) =>
    commandsOf(workload, container, objects)
      .flatMap(hostsAwaitedBy)
      .map((value) => ({
        value,
        evidence: `init container ${container.name} waits for it`,
        field: fieldOfContainer(workload, container),
      })),
  );
}

/** Returns the shell commands of a container, with its variables replaced, except those whose failure it ignores. */
function commandsOf(workload: KubeObject, container: Container, objects: readonly KubeObject[]): readonly string[] {
  const variables = settingsOf(workload, container, objects).filter(({ kind }) => kind === "env");
  const { command = [imageNameOf(container)], args = [] } = container;
  return [...command, ...args]
    .join(" ")
    .replace(/\$\((\w+)\)|\$\{(\w+)[^}]*\}|\$(\w+)/g, (all, ...names) => {
      const name = names[0] ?? names[1] ?? names[2];
      return variables.find((one) => one.name === name)?.text ?? all;
    })
    .replaceAll("\\\n", " ")
    .split(/[;\n]|&&/)
    .filter((line) => !/\|\|\s*(true|:)\s*$|^\s*#/.test(line))
    .flatMap((line) => line.split("|"));
}

function hostsAwaitedBy(command: string): readonly string[] {
  const wait = WAIT_COMMAND.exec(command);
  if (wait === null || /\b(echo|printf)\s[^>]*$/.test(command.slice(0, wait.index + 1))) return [];
  const words = ` ${command.slice(wait.index + wait[0].length)}`.replace(OTHER_VALUE, "").replace(/["'`)]/g, "");
  return words.split(/\s+/).flatMap((word) => ADDRESS.exec(word)?.[1] ?? []);
}
