import type { SourceFunction } from "./sources.ts";

/**
 * A ring buffer of the latest probes (instrumentation points) that the page's script has executed. A positive entry is
 * the line of a statement, a negative entry marks the start of a function, and 0 marks its end.
 */
export interface Probes {
  /** The buffer of probe entries. Its length is a power of two. */
  readonly ring: Int32Array;
  /** The total number of probes executed, modulo 2³². */
  count: number;
}

/**
 * Returns the probes that were executed since `count` had the value `from`, or null if the ring buffer no longer holds
 * them all.
 */
export function probesSince({ ring, count }: Probes, from: number): Int32Array | null {
  const length = (count - from) >>> 0;
  if (length > ring.length) return null;
  return new Int32Array(length).map((_, i) => ring[(from + i) & (ring.length - 1)]!);
}

/** A node of a call tree, which merges all calls of one function from one statement. */
export interface Call {
  readonly function: SourceFunction;
  readonly caller: Call | null;
  /** The line of the caller's statement that made the call. */
  readonly fromLine: number;
  times: number;
  /**
   * The statements that ran in this call, by line. Each value is a logical time: the number of instrumentation points
   * (probes) executed before that statement last ran.
   */
  readonly lines: Map<number, number>;
  readonly calls: Call[];
}

/** The functions that ran, as a tree. */
export interface CallTree {
  readonly roots: readonly Call[];
  /**
   * The innermost call that had not returned when the recording of executed code ended, with its current statement.
   * Null if all calls returned.
   */
  readonly open: Site | null;
}

/**
 * A place in the code that ran: a function call in the recorded call tree, and the line of one of that function's
 * statements.
 */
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

/** Returns the given calls and all their descendants, each call before its callees. */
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
