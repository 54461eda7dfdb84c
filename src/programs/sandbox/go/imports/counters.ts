import { isCounting } from "../../../../instrumentation/counters.ts";
import { addGoHits } from "../coverage.ts";
import type { Calls } from "../wasm/instance.ts";
import type { Memory } from "../wasm/memory.ts";

/**
 * The coverage counters of a Go program. The initializer of each file registers the memory address of that file's
 * counters.
 */
export class Counters {
  readonly #files: { readonly file: number; readonly at: number; readonly length: number }[] = [];
  readonly calls: Calls = {
    counters: (_memory, file: number, at: number, length: number) => void this.#files.push({ file, at, length }),
  };

  /**
   * Moves the coverage hit counts from the program's memory to this thread's totals, because the program may be killed
   * after any step.
   */
  collect(program: string, memory: Memory): void {
    if (!isCounting()) return;
    for (const { file, at, length } of this.#files) {
      const { buffer, byteOffset } = memory.bytes(at, 4 * length);
      addGoHits(program, file, new Uint32Array(buffer, byteOffset, length));
    }
  }
}
