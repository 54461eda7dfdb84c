// The processes of a Procfile that work beside the server, such as the worker of a job queue.
import type { Databases } from "./databases.ts";
import { withoutSecrets } from "./environment.ts";
import type { Project } from "./project.ts";
import { commandsOf, launchesOf } from "./scripts.ts";

/** Matches a process type of a Procfile other than `web` and `release`, such as `worker`, and its command. */
const BACKGROUND_PROCESS = /^(?!web:|release:)([\w-]+):(.*)/gm;

/** A program that the simulation runs as a service. */
export interface Worker {
  readonly host: string;
  readonly file: string;
  /** The variables that its command sets. */
  readonly env: ReadonlyMap<string, string>;
}

/**
 * Returns the workers that share a database with the program `main`, and a sentence for each one that the simulation
 * leaves out.
 */
export function findWorkers(project: Project, main: string, { postgres, redis }: Databases) {
  const workers: Worker[] = [];
  const missingSteps: string[] = [];
  if (postgres === null && redis === null) return { workers, missingSteps };
  for (const [, name = "", line = ""] of project.text("Procfile").matchAll(BACKGROUND_PROCESS)) {
    const [launch] = commandsOf(project, line).flatMap((command) => launchesOf(project, command));
    const isMain = launch?.file === main && launch.args.length === 0 && launch.command.env.size === 0;
    if (isMain) continue;
    const plain = name.toLowerCase().replaceAll("_", "-");
    const isUsable = /^(?!n\d+$)[a-z]/.test(plain) && plain !== postgres && plain !== redis;
    // A service has no command line.
    if (launch === undefined || launch.args.length > 0)
      missingSteps.push(
        `Add the Procfile's process ${name} to \`services\`, as a file that starts it without arguments.`,
      );
    else {
      const env = new Map([...launch.command.env].map(([key, value]) => [key, withoutSecrets(key, value)]));
      workers.push({ host: isUsable ? plain : `process-${plain}`, file: launch.file, env });
    }
  }
  return { workers, missingSteps };
}
