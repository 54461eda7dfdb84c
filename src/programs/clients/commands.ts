import { isArbitrary } from "../../api/clients/generated.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import { type Client, type GeneratedClient, withInput } from "./client.ts";

/** A kind of step that a client can take, like fast-check's `AsyncCommand`. Its generated input must be plain data. */
export interface Command<Model, Input> {
  /** Generates the command's input. Omit it if the command takes no input. */
  readonly input?: Arbitrary<Input>;
  /** Whether the command may run now. If not, it is skipped. By default, a command may always run. */
  check?(model: Readonly<Model>, input: Input): boolean;
  /** Sends requests, asserts what the model predicts, and updates the model. */
  run(model: Model, client: Client, input: Input): Promise<unknown>;
}

/** A command with its input, as a scenario stores it. */
export interface CommandStep {
  readonly command: string;
  readonly input?: unknown;
}

/**
 * Creates a client that runs a generated list of commands against its own model, like `fc.commands` with
 * `fc.asyncModelRun`. Shrinking removes commands and simplifies their inputs.
 *
 *     client: commands(() => ({ total: 0 }), {
 *       add: {
 *         input: fc.nat(9),
 *         async run(model, client, amount) {
 *           if (!(await client.post(`/carts/${client.n}`, { amount })).ok) client.giveUp();
 *           model.total += amount;
 *         },
 *       },
 *     })
 *
 * @param setup returns a client's initial model; it may log in first
 * @param options.maxCommands the maximum number of commands per client [10]
 */
export function commands<Model, Inputs extends Record<string, unknown>>(
  setup: (client: Client) => Model | Promise<Model>,
  byName: { readonly [Name in keyof Inputs]: Command<Model, Inputs[Name]> },
  { maxCommands = 10 }: { readonly maxCommands?: number } = {},
): GeneratedClient<readonly CommandStep[]> {
  const all = new Map<string, Command<Model, unknown>>(Object.entries(byName ?? {}));
  if (typeof setup !== "function" || all.size === 0)
    throw new Error("commands: expected a function that gives the model, and the commands by name");
  if (!Number.isInteger(maxCommands) || maxCommands < 1)
    throw new Error("commands: maxCommands: expected an integer above 0");
  const steps = [...all].map(([command, one]): Arbitrary<CommandStep> => {
    if (typeof one?.run !== "function" || (one.input !== undefined && !isArbitrary(one.input)))
      throw new Error(
        `commands: ${JSON.stringify(command)}: expected { run }, perhaps with check and an arbitrary input`,
      );
    return fc.record({ command: fc.constant(command), ...(one.input && { input: one.input }) });
  });
  const list = fc.array(fc.oneof(...steps), { minLength: 1, maxLength: maxCommands, size: "max" });
  return withInput<readonly CommandStep[]>(list, async (client, given) => {
    const model = await setup(client);
    for (const { command, input } of given) {
      const one = all.get(command);
      if (one === undefined) throw new Error(`the scenario has the unknown command ${JSON.stringify(command)}`);
      if (one.check?.(model, input) ?? true) await one.run(model, client, input);
    }
  });
}
