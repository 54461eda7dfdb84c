import type { SourceFunction } from "./sources.ts";

/**
 * The latest probes that the script of a page has passed. A positive number is the line of a statement, a negative one
 * the start of a function, and 0 its end.
 */
export interface Probes {
  /** Its length is a power of two. */
  readonly ring: Int32Array;
  /** How many probes were passed, modulo 2³². */
  count: number;
}

/** The probes that were passed since `count` was `from`; null: the ring no longer has them all. */
export function probesSince({ ring, count }: Probes, from: number): Int32Array | null {
  const length = (count - from) >>> 0;
  if (length > ring.length) return null;
  return new Int32Array(length).map((_, i) => ring[(from + i) & (ring.length - 1)]!);
}

/** All calls of one function from one statement. */
export interface Call {
  readonly function: SourceFunction;
  readonly caller: Call | null;
  /** The statement of the caller. */
  readonly fromLine: number;
  times: number;
  /** The statements that ran, each with the number of probes before its last run. */
  readonly lines: Map<number, number>;
  readonly calls: Call[];
}

/** The functions that ran, as a tree. */
export interface CallTree {
  readonly roots: readonly Call[];
  /** The innermost call that had not returned at the end, and its statement. */
  readonly open: Site | null;
}

/** A statement in a call. */
export interface Site {
  readonly call: Call;
  readonly line: number;
}

export function callTreeOf(probes: Int32Array, functions: readonly SourceFunction[]): CallTree {
  const roots: Call[] = [];
  const stack: { readonly call: Call; line: number }[] = [];
  for (const [at, probe] of probes.entries()) {
    const top = stack.at(-1);
    if (probe === 0) stack.pop();
    else if (probe < 0) {
      const called = functions[-probe - 1]!;
      const siblings = top?.call.calls ?? roots;
      const fromLine = top?.line ?? 0;
      let call = siblings.find((one) => one.function === called && one.fromLine === fromLine);
      if (call === undefined) {
        call = { function: called, caller: top?.call ?? null, fromLine, times: 0, lines: new Map(), calls: [] };
        siblings.push(call);
      }
      call.times++;
      stack.push({ call, line: called.line });
    } else if (top !== undefined) {
      top.line = probe;
      top.call.lines.set(probe, at);
    }
  }
  return { roots, open: stack.at(-1) ?? null };
}

/** These calls and all below them, each before those that it made. */
export function allCalls(calls: readonly Call[]): readonly Call[] {
  return calls.flatMap((call) => [call, ...allCalls(call.calls)]);
}

/** The callers of a call, the outermost first, and then the call itself. */
export function stackOf(call: Call): readonly Call[] {
  return call.caller === null ? [call] : [...stackOf(call.caller), call];
}

/** The last statement that a call ran. */
export function lastSiteOf(call: Call): Site {
  const [line] = [...call.lines].reduce((a, b) => (b[1] > a[1] ? b : a), [call.function.line, -1]);
  return { call, line };
}
