/**
 * Helpers that let exported functions still accept their arguments in the form of the earlier release 366bd7d. The
 * other files of this folder list the fields that each type has gained since then, and the parameters of that type.
 * They are imported only through that release's module paths, which compat.json maps.
 */

/** The type `T` before it gained the required fields `Added`. */
export type Released<T, Added extends keyof T> = Omit<T, Added> & Partial<Pick<T, Added>>;

/** The type `T` with other types for some of its fields. */
export type WithFields<T, Fields> = Omit<T, keyof Fields> & Fields;

/** Returns a function that gives a value the missing fields. It copies the value only if a field is missing. */
export function withDefaults<T extends object, Added extends keyof T>(
  defaults: Pick<T, Added>,
): (value: Released<T, Added>) => T {
  return (value) => {
    const missing = Object.entries(defaults).filter(([field]) => Reflect.get(value, field) === undefined);
    return (missing.length === 0 ? value : { ...value, ...Object.fromEntries(missing) }) as T;
  };
}

type WithParameter<Args extends unknown[], Index extends number, Type> = {
  [Key in keyof Args]: Key extends `${Index}` ? Type : Args[Key];
};

/** The result of {@link upgradeArgument}, for exports whose inferred type would name a private type. */
export type Upgraded<Current extends (...args: never[]) => unknown, Index extends number, Old> = (
  ...args: WithParameter<Parameters<Current>, Index, Old>
) => ReturnType<Current>;

/**
 * Wraps a function so that it also accepts one of its arguments in the form that an earlier release of seatrial used.
 *
 * @param index the position of the argument, from 0
 * @param upgrade converts the argument to today's form; its second parameter has all arguments of the call
 */
export function upgradeArgument<Args extends unknown[], Result, Index extends number, Old>(
  current: (...args: Args) => Result,
  index: Index,
  upgrade: (argument: Old, args: NoInfer<Args>) => NoInfer<Args>[Index],
): (...args: WithParameter<Args, Index, Old>) => Result {
  return (...given) => {
    const args = given as unknown as Args;
    return current(...(args.with(index, upgrade(args[index] as Old, args)) as Args));
  };
}
