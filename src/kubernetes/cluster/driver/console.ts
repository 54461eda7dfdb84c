import type { RequestId } from "../../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../../models/kubectl/index.ts";
import { completionsOf, type KubectlContext } from "../kubectl/index.ts";
import { whyUnreachable } from "../system/objects.ts";
import type { Cluster } from "./cluster.ts";
import { CommandRunner } from "./command-runner.ts";

/** Thrown if an option or a command names something that the cluster does not have, or contradicts another one. */
export class InvalidInputError extends Error {
  readonly reason: string;

  constructor(path: string, reason: string) {
    super(`${path}: ${reason}`);
    this.reason = reason;
  }
}

/** Runs command lines of kubectl against a cluster. The caller advances time. */
export class KubectlConsole extends CommandRunner {
  readonly #cluster: Cluster;
  readonly #context: KubectlContext;
  readonly #listener = (id: RequestId, response: KubectlResponse) => this.answered(id, response);

  constructor(cluster: Cluster, file: KubectlContext["file"]) {
    const context: KubectlContext = {
      get wallUs() {
        return cluster.wallUs;
      },
      objects: (resource) => cluster.objects(resource),
      file,
    };
    super(context, (command, task) => {
      try {
        return { id: cluster.kubectl({ ...command, session: task % cluster.sessions }) };
      } catch (error) {
        if (error instanceof InvalidInputError) return { flaw: error.reason };
        throw error;
      }
    });
    this.#cluster = cluster;
    this.#context = context;
    cluster.onAnswer.add(this.#listener);
  }

  override begin(id: number, line: string): void {
    const refusal = whyUnreachable(this.#cluster.world.processes, this.#cluster.lost);
    if (refusal === null) super.begin(id, line);
    else this.refuse(id, refusal);
  }

  complete(text: string): readonly string[] {
    return completionsOf(text, this.#context);
  }

  close(): void {
    this.#cluster.onAnswer.delete(this.#listener);
  }
}
