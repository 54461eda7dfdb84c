/** Gives the code under test the same time zone and locale on every computer. */

const LOCALE = "en-US";

/** The methods that take a locale, with the position of that argument. */
const LOCALE_METHODS = {
  String: { localeCompare: 1, toLocaleLowerCase: 0, toLocaleUpperCase: 0 },
  Number: { toLocaleString: 0 },
  BigInt: { toLocaleString: 0 },
  Date: { toLocaleString: 0, toLocaleDateString: 0, toLocaleTimeString: 0 },
};

const variables: Record<string, string | undefined> = globalThis.process?.env ?? {};

/** The key under which all copies of this module keep the locale that the thread had at its start. */
const OWN_LOCALE = Symbol.for("seatrial.locale");
const shared = globalThis as { [OWN_LOCALE]?: string };

/**
 * Sets the locale of this thread, and the time zone of the process. Only Node's main thread can do the latter, so saved
 * scenarios also record {@link currentTimeZone}.
 *
 * @throws Error if `SEATRIAL_TZ` is no time zone
 */
export function fixRegion(): void {
  const zone = wantedTimeZone();
  if (variables["TZ"] !== zone) variables["TZ"] = zone;
  if (shared[OWN_LOCALE] !== undefined) return;
  shared[OWN_LOCALE] = ownLocale();
  fixLocale(() => globalThis);
}

function wantedTimeZone(): string {
  const timeZone = variables["SEATRIAL_TZ"];
  if (!timeZone) return "UTC";
  try {
    return new Intl.DateTimeFormat(LOCALE, { timeZone }).resolvedOptions().timeZone;
  } catch {
    throw new Error(`SEATRIAL_TZ: expected a time zone such as Europe/Berlin, not ${JSON.stringify(timeZone)}`);
  }
}

export function currentTimeZone(): string {
  const isUtc = ["1970-01", "2025-01", "2025-07"].every((month) => new Date(month).getTimezoneOffset() === 0);
  return isUtc ? "UTC" : (new Intl.DateTimeFormat().resolvedOptions().timeZone ?? "unknown");
}

function ownLocale(): string {
  // Loading the data of Intl would slow down the start of every thread.
  const name = variables["LC_ALL"] ?? variables["LC_MESSAGES"] ?? variables["LANG"] ?? "C";
  if (globalThis.process?.platform === "linux" && /^(C|POSIX|en_US)(\.|$)/.test(name)) return LOCALE;
  return globalThis.Intl?.Collator().resolvedOptions().locale ?? LOCALE;
}

/** Sets the default locale of a realm. Node reads it only at its start, so each function that uses it is wrapped. */
export function fixLocale(realm: () => typeof globalThis): void {
  if ((shared[OWN_LOCALE] ?? LOCALE) === LOCALE) return;
  const globals = realm();
  for (const name of Object.getOwnPropertyNames(globals.Intl))
    if ("supportedLocalesOf" in Reflect.get(globals.Intl, name)) setDefaultLocale(globals.Intl, name, 0);
  for (const [type, methods] of Object.entries(LOCALE_METHODS))
    for (const [name, position] of Object.entries(methods))
      setDefaultLocale(Reflect.get(globals, type).prototype, name, position);
}

function setDefaultLocale(holder: object, name: string, position: number): void {
  const withLocale = (given: unknown[]) => {
    const locales = given[position];
    if (locales === undefined || (Array.isArray(locales) && locales.length === 0)) given[position] = LOCALE;
    return given;
  };
  const wrapped = new Proxy(Reflect.get(holder, name), {
    apply: (target, self, given) => Reflect.apply(target, self, withLocale(given)),
    construct: (target, given, newTarget) => Reflect.construct(target, withLocale(given), newTarget),
  });
  Reflect.set(holder, name, wrapped);
}
