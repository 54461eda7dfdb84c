import { randomInt, streamKey } from "../../../../engine/simulator/random.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Calls } from "../wasm/instance.ts";
import { type Memory, textAt } from "../wasm/memory.ts";

/** Thrown from an import to unwind the program's stack. The program never resumes afterwards. */
export const STOPPED = new Error("the program has stopped");

/** The process ID that Go itself reports on WASI. */
const USUAL_PID = 3;
const EXECUTABLE = "/app/main";
/** Go's garbage collector does not run until the heap reaches this size. Most runs end before that. */
const HEAP_MINIMUM_BYTES = 48n << 20n;
const MEMORY_MAX_BYTES = 2 ** 30;

/**
 * The goroutine scheduling policies, of which each run uses one. A row is the value of `simSchedule` in the overlay.
 * Its columns are: whether any runnable goroutine may run next; N, where one in N lock operations yields to other
 * goroutines; the same for channel operations; N, where one in N of those yields also delays the goroutine; and the
 * longest delay in microseconds.
 */
const SCHEDULES = [
  [0, 0, 0, 0, 0],
  [1, 0, 0, 0, 0],
  [1, 32, 8, 0, 0],
  [1, 32, 8, 0, 0],
  [1, 8, 2, 0, 0],
  [1, 32, 8, 64, 2000],
] as const;
const COLUMNS_WITHOUT_DELAYS = 3;

/** Returns the WebAssembly imports for arguments, clocks, random numbers, memory, pausing and exiting. */
export function processCalls(kernel: Kernel): Calls {
  const { id, seed, args = [], env } = kernel.config;
  const defaults = {
    HOSTNAME: id,
    HOME: "/data",
    USER: "app",
    PWD: "/app",
    ANTITHESIS_SDK_LOCAL_OUTPUT: "/dev/stdout",
  };
  const variables = Object.entries({ ...defaults, ...env }).map(([name, value]) => `${name}=${value}`);
  const answers: Readonly<Record<string, (key: string) => string | undefined>> = {
    hostname: () => id,
    executable: () => EXECUTABLE,
    address: (name) => kernel.network.addressOf(name.replace(/\.$/, "").toLowerCase()),
    name: (address) => (address === "127.0.0.1" ? "localhost" : kernel.network.names.get(address)),
  };
  return {
    ...listCalls("args", [EXECUTABLE, ...args]),
    ...listCalls("environ", variables),
    clock_time_get(memory, clock: number, _precision: bigint, to: number) {
      memory.setUint64(to, clock === 0 ? kernel.clock.wallNs() : kernel.clock.monotonicNs());
    },
    random_get: (memory, to: number, length: number) => memory.setBytes(to, kernel.entropy(length)),
    pid() {
      kernel.hasReadNewPid = kernel.newPid !== undefined;
      return kernel.newPid ?? USUAL_PID;
    },
    may_pause: () => Number(kernel.pauses.isArmed),
    pauses: (_memory, goroutine: number) => Number(kernel.pauses.reach(goroutine, kernel.host.stackDepth())),
    sched_yield() {},
    proc_exit(_memory, code: number) {
      kernel.exitCode = code & 0xff;
      throw STOPPED;
    },
    crash() {
      kernel.hasCrashed = true;
    },
    grow(memory, end: bigint) {
      if (end <= MEMORY_MAX_BYTES) return memory.grow(Number(end));
      kernel.host.reportGap("more than 1 GiB of memory");
      return -1;
    },
    heap_minimum: () => HEAP_MINIMUM_BYTES,
    schedule(memory, to: number) {
      const schedule = SCHEDULES[randomInt(streamKey(seed, "goroutines"), 0, 0, 0, SCHEDULES.length - 1)]!;
      const columns = kernel.config.delaysGoroutines === false ? schedule.slice(0, COLUMNS_WITHOUT_DELAYS) : schedule;
      for (const [i, value] of columns.entries()) memory.setUint32(to + 4 * i, value);
    },
    idle(_memory, untilNs: bigint) {
      kernel.timerUs = untilNs === 0n ? null : kernel.clock.dueUs(untilNs);
    },
    next_event: () => kernel.events.shift(),
    unsupported: (memory, name: number, length: number) => kernel.host.reportGap(textAt(memory, name, length)),
    request(memory, method: number, methodLength: number, path: number, pathLength: number) {
      kernel.host.onRequest(textAt(memory, method, methodLength), textAt(memory, path, pathLength));
    },
    busy_loop: () => kernel.host.onBusyLoop(),
    look_up(memory, kind: number, kindLength: number, key: number, keyLength: number, to: number, capacity: number) {
      const answer = answers[textAt(memory, kind, kindLength)]!(textAt(memory, key, keyLength));
      const bytes = Buffer.from(answer ?? "").subarray(0, capacity);
      memory.setBytes(to, bytes);
      return bytes.length;
    },
  };
}

/** Returns the two WASI imports, `<name>_sizes_get` and `<name>_get`, that pass a list of strings to the program. */
function listCalls(name: string, texts: readonly string[]): Calls {
  const items = texts.map((text) => Buffer.from(`${text}\0`));
  return {
    [`${name}_sizes_get`](memory: Memory, count: number, size: number) {
      memory.setUint32(count, items.length);
      memory.setUint32(size, Buffer.concat(items).length);
    },
    [`${name}_get`](memory: Memory, pointers: number, to: number) {
      for (const [i, item] of items.entries()) {
        memory.setUint32(pointers + 4 * i, to);
        memory.setBytes(to, item);
        to += item.length;
      }
    },
  };
}
