import type { RequestId } from "../../../../models/kernel/index.ts";
import type { KubectlResponse } from "../../../../models/kubectl/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import {
  type CommandResult,
  type CommandStep,
  type KubectlContext,
  type OutputStream,
  runCommandLine,
} from "../kubectl/index.ts";
import type { KubectlCommand } from "../system/requests.ts";

/** A console command line that is still running. */
interface Task {
  readonly id: number;
  readonly following: OutputStream | null;
  readonly steps: CommandStep[];
  /** The step whose response the task is waiting for from kubectl, or null. */
  waiting: { readonly request: RequestId; readonly step: CommandStep; readonly before: KubeObject | null } | null;
}

/** Submits a command to kubectl. Returns the id of the request, or a validation error. */
type Ask = (command: KubectlCommand, task: number) => { readonly id: RequestId } | { readonly flaw: string };

/** Executes a console's command lines while the cluster runs. */
export class CommandRunner {
  readonly #view: KubectlContext;
  readonly #ask: Ask;
  readonly #answers = new Map<RequestId, KubectlResponse>();
  #tasks: readonly Task[] = [];
  readonly #printed: ConsoleOutput[] = [];

  constructor(view: KubectlContext, ask: Ask) {
    this.#view = view;
    this.#ask = ask;
  }

  begin(id: number, line: string): void {
    const answer: CommandResult = runCommandLine(line, this.#view);
    switch (answer.kind) {
      case "printed":
      case "failed":
        this.#print(id, answer.text, answer.kind === "failed", true);
        return;
      case "steps":
        if (answer.text !== "") this.#print(id, answer.text, false, false);
        this.#tasks = [...this.#tasks, { id, following: null, steps: [...answer.steps], waiting: null }];
        break;
      case "follows":
        this.#tasks = [...this.#tasks, { id, following: answer.following, steps: [], waiting: null }];
        this.#printed.push({ id, text: "", isError: false, hasEnded: false, isEndless: true });
    }
    this.goOn();
  }

  refuse(id: number, why: string): void {
    this.#print(id, why, true, true);
  }

  isBusy(id: number): boolean {
    return this.#tasks.some((task) => task.id === id && task.following === null);
  }

  /** Advances all running command lines, and returns whether the one with this id has ended. */
  hasEnded(id: number): boolean {
    this.goOn();
    return this.#tasks.every((task) => task.id !== id);
  }

  /**
   * Interrupts a command that only follows output, like Ctrl-C. Operations that kubectl has already started keep
   * running.
   */
  stop(id: number): void {
    if (!this.#tasks.some((task) => task.id === id && task.following !== null)) return;
    this.#tasks = this.#tasks.filter((task) => task.id !== id);
    this.#print(id, "^C", false, true);
  }

  answered(id: RequestId, response: KubectlResponse): void {
    this.#answers.set(id, response);
  }

  /** Advances every running command line with the responses and changes since the last call. */
  goOn(): void {
    this.#tasks = this.#tasks.filter((task) => (task.following === null ? this.#stepOn(task) : this.#look(task)));
  }

  /** Returns the output since the last call. */
  taken(): readonly ConsoleOutput[] {
    return this.#printed.splice(0);
  }

  #look({ id, following }: Task): boolean {
    const { text, hasEnded } = following!.look(this.#view);
    if (text !== "" || hasEnded) this.#print(id, text, text.startsWith("error"), hasEnded);
    return !hasEnded;
  }

  /** Runs the task's steps until it has to wait for kubectl. Returns whether the task is still running. */
  #stepOn(task: Task): boolean {
    for (;;) {
      if (task.waiting !== null) {
        const response = this.#answers.get(task.waiting.request);
        if (response === undefined) return true;
        this.#answers.delete(task.waiting.request);
        const { step, before } = task.waiting;
        task.waiting = null;
        this.#tell(task, step, before, response);
      }
      const step = task.steps.shift();
      if (step === undefined) return false;
      const before = this.#objectOf(step);
      const asked = this.#ask(step.command, task.id);
      if ("flaw" in asked) this.#print(task.id, `error: ${asked.flaw}`, true, task.steps.length === 0);
      else task.waiting = { request: asked.id, step, before };
    }
  }

  #tell({ id, steps }: Task, step: CommandStep, before: KubeObject | null, response: KubectlResponse): void {
    const isLast = steps.length === 0;
    if (response.kind === "done") {
      const text = step.says(before, this.#objectOf(step));
      this.#print(id, text, text.startsWith("Error"), isLast);
    } else if (response.kind === "failed") {
      const { reason, message } = response.status;
      this.#print(id, `Error from server${reason === "" ? "" : ` (${reason})`}: ${message}`, true, isLast);
    } else this.#print(id, "Unable to connect to the server: it gives no answer", true, isLast);
  }

  #objectOf({ about: { resource, namespace, name } }: CommandStep): KubeObject | null {
    const isMeant = ({ metadata }: KubeObject) =>
      metadata.name === name && (namespace === "" || (metadata.namespace ?? "default") === namespace);
    return this.#view.objects(resource).find(isMeant) ?? null;
  }

  #print(id: number, text: string, isError: boolean, hasEnded: boolean): void {
    this.#printed.push({ id, text, isError, hasEnded, isEndless: false });
  }
}

/** A piece of output from a console command line. */
export interface ConsoleOutput {
  readonly id: number;
  readonly text: string;
  readonly isError: boolean;
  /** Whether the command has ended, so that no more output follows. */
  readonly hasEnded: boolean;
  /** Whether the command keeps running until it is stopped. */
  readonly isEndless: boolean;
}
