/** The types of `defineMachine`, and those of a simulation with several machines. */
import type { Machine, MachineTypes, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { ProcessIdentity } from "../contract/processes.ts";
import type { ProcessTurn } from "./turn.ts";

// biome-ignore lint/suspicious/noExplicitAny: a type that the user has not declared is not checked
export type Unchecked = any;

/** The types that cannot be inferred from a machine's state. */
export type DeclaredTypes = Partial<Pick<MachineTypes, "message" | "request" | "response" | "config">>;

type Declared<D, Name extends keyof DeclaredTypes> = D extends Readonly<Record<Name, infer Type>> ? Type : Unchecked;

/** The types of a machine that `defineMachine` has made. */
export interface DefinedTypes<State, D = object> {
  readonly state: State;
  readonly message: Declared<D, "message">;
  readonly request: Declared<D, "request">;
  readonly response: Declared<D, "response">;
  readonly config: Declared<D, "config">;
  readonly record: Partial<State>;
  readonly durable: Partial<State>;
}

type KindOf<Value> = Value extends { readonly kind: infer Kind extends string } ? Kind : never;
type OfKind<Value, Kind> = Value extends { readonly kind: infer Own } ? (Kind extends Own ? Value : never) : never;

/** One function for all values, or one for each `kind`. */
type Handlers<Turn, Value, Source> =
  | ((turn: Turn, value: Value, source: Source) => void)
  | (0 extends 1 & Value
      ? Readonly<Record<string, (turn: Turn, value: Unchecked, source: Source) => void>>
      : { readonly [Kind in KindOf<Value>]?: (turn: Turn, value: OfKind<Value, Kind>, source: Source) => void });

type TurnOf<State, D> = ProcessTurn<DefinedTypes<NoInfer<State>, NoInfer<D>>>;

/** The argument of `defineMachine`. */
export interface MachineDefinition<State, D> {
  /** Only for TypeScript: `{} as { message: …; request: …; response: …; config: … }`. Each is optional. */
  readonly types?: D;
  /** All fields of the state, with their values at each start; or a function that returns them. */
  readonly state?: State | ((process: ProcessIdentity<Declared<D, "config">>) => State);
  /** The fields that survive a crash. A step that changes them writes and syncs them before its other effects. */
  readonly durable?: readonly NoInfer<keyof State>[];
  /** Whether the process syncs its disk before it reads it at a start [true if any field is `durable`]. */
  readonly syncsAtBoot?: boolean;
  /** Runs at each start, after the fields on the disk have been restored. */
  readonly start?: (turn: TurnOf<State, D>) => void;
  /** Handles a message: a function `(turn, message, from)`, or one for each `kind`. */
  readonly receive?: Handlers<TurnOf<State, D>, Declared<D, "message">, ProcessId>;
  /** Handles a timer: a function `(turn, name)`, or one for each name. For the timer `retry:7`, `retry` gets `"7"`. */
  readonly timer?:
    | ((turn: TurnOf<State, D>, name: string) => void)
    | Readonly<Record<string, (turn: TurnOf<State, D>, key: string) => void>>;
  /** Handles a client's request: a function `(turn, body, id)`, or one for each `kind`. */
  readonly request?: Handlers<TurnOf<State, D>, Declared<D, "request">, RequestId>;
}

/** A machine with `boot` and `step` that never writes to a disk. */
export interface DisklessMachine<T extends MachineTypes> extends Pick<Machine<T>, "boot" | "step"> {
  readonly disk?: undefined;
}

/** The machine of each process, by name. */
export type Machines = Readonly<Record<ProcessId, Machine<Unchecked> | DisklessMachine<Unchecked>>>;

/** The types of a machine, as in `TypesOf<typeof machine>["state"]`. */
export type TypesOf<M> = M extends Machine<infer T> ? T : M extends DisklessMachine<infer T> ? T : never;

declare const OWNER: unique symbol;
type FieldOfAny<State> = State extends unknown ? keyof State : never;

/** The state of the process `Id`. It lacks the fields of the other machines, so a condition may test for any field. */
type StateAmong<Id, State, All> = State & { readonly [OWNER]?: [Id, State] } & {
  readonly [Field in Exclude<FieldOfAny<All>, FieldOfAny<State>>]?: undefined;
};

/** The union of a type over the machines that have declared it. */
type Checked<T extends MachineTypes, Name extends keyof MachineTypes> = T extends unknown
  ? unknown extends T[Name]
    ? never
    : T[Name]
  : never;

/** The types of a simulation with several machines. */
export type CombinedTypes<M> = {
  readonly [Name in keyof MachineTypes]: Name extends "state"
    ? { [Id in keyof M]: StateAmong<Id, TypesOf<M[Id]>["state"], TypesOf<M[keyof M]>["state"]> }[keyof M]
    : [Checked<TypesOf<M[keyof M]>, Name>] extends [never]
      ? Unchecked
      : Checked<TypesOf<M[keyof M]>, Name>;
};

/** Selects the state of the process `Id` from the states of all processes. */
export type StateOf<State, Id> = typeof OWNER extends keyof State
  ? State extends { readonly [OWNER]?: [infer Owner, infer Own] }
    ? [Owner & Id] extends [never]
      ? never
      : 0 extends 1 & State
        ? State
        : Own
    : State
  : State;

/** A type with strings, numbers and booleans in place of its literals. */
export type Widened<V> = V extends string
  ? string
  : V extends number
    ? number
    : V extends boolean
      ? boolean
      : { [Field in keyof V]: Widened<V[Field]> };
