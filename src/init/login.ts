// How a new client of a service gets an account and logs in.
import { type Body, sampleOf } from "./bodies.ts";
import type { Route } from "./route.ts";

export interface Login {
  readonly register: Route;
  /**
   * The login route, whose body has the credentials that the client registered with. Null if the response of the
   * registration route already contains the token.
   */
  readonly logIn: Route | null;
  /**
   * The header that carries the token, and the authentication scheme that precedes the token in it (such as `Bearer`),
   * if any.
   */
  readonly header: string;
  readonly scheme: string;
}

/** Patterns for the paths of registration routes and of login routes, the most reliable first. */
const REGISTER = [/\/(register|sign[-/]?up|registration)(\/(local|email))?$/i, /\/(users?|accounts?)(\/create)?$/i];
const LOG_IN = [
  /\/(log-?in|sign[-/]?in)(\/(local|email))?$/i,
  /\/(sessions?|auth|authenticate|authentications?|tokens?)$/i,
];
const IDENTITY = /^(e-?mail|user_?name|login|identifier|user_?name_?or_?email|email_?or_?user_?name)$/i;

const hasPassword = (body: Body | null | undefined) => [...(body ?? [])].some((field) => /password/i.test(`${field}`));
const samplesOf = (...names: readonly string[]): Body => new Map(names.map((name) => [name, sampleOf(name)]));

/** Returns the only field of a body if that is an object, such as `user` in `{ user: { … } }`. */
function envelopeOf(body: Body | null | undefined): readonly [name: string, source: string] | null {
  const [only, other] = body ?? [];
  return other === undefined && only?.[1].startsWith("{ ") ? only : null;
}

/** Adds a password to a body that lacks one, inside its envelope if it has one. */
function withPassword(body: Body): Body {
  if (hasPassword(body)) return body;
  const envelope = envelopeOf(body);
  if (envelope === null) return new Map([...body, ...samplesOf("password")]);
  return new Map([[envelope[0], `${envelope[1].slice(0, -2)}, password: ${sampleOf("password")} }`]]);
}

/** Returns the body of a login request, filled with the values that the account was registered with. */
function credentialsOf(account: Body, asked: Body | null | undefined): Body {
  const known = [...account].filter(([name]) => IDENTITY.test(name));
  // Passport reads the fields itself. A nested body, such as `{ user: { … } }`, has the same samples in both routes.
  if (!hasPassword(asked)) return envelopeOf(account) === null ? withPassword(new Map(known)) : account;
  const identity = account.get("email") ?? known[0]?.[1];
  return new Map(
    [...asked!].map(([name, sample]) => [
      name,
      IDENTITY.test(name) ? (account.get(name) ?? identity ?? sample) : sample,
    ]),
  );
}

/**
 * Finds the routes with which a client registers and logs in. Returns null if there are none.
 *
 * @param code the text of the program's files
 */
export function findLogin(routes: readonly Route[], code: string): Login | null {
  const posts = routes.filter(({ method, path }) => method === "POST" && !/:|admin/.test(path));
  const matching = (pattern: RegExp) => posts.filter(({ path }) => pattern.test(path));
  const [logIn] = LOG_IN.flatMap(matching);
  const register = matching(REGISTER[0]!)[0] ?? matching(REGISTER[1]!).find(({ needsLogin }) => logIn && !needsLogin);
  if (register === undefined || (logIn === undefined && !routes.some(({ needsLogin }) => needsLogin))) return null;
  const account = withPassword(register.body ?? logIn?.body ?? samplesOf("name", "email"));
  const header = /["'](x-(?:access|auth)-token|auth-token)["']/i.exec(code)?.[1]?.toLowerCase();
  const scheme = /(?:fromAuthHeaderWithScheme\(|===? )["'](Token|JWT|jwt)["']/.exec(code)?.[1] ?? "Bearer";
  return {
    register: { ...register, body: account },
    logIn: logIn === undefined ? null : { ...logIn, body: credentialsOf(account, logIn.body) },
    header: header ?? "authorization",
    scheme: header === undefined ? scheme : "",
  };
}
