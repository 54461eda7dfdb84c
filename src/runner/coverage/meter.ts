import { readFileSync } from "node:fs";
import Module from "node:module";
import { extname } from "node:path";
import type { FileCoverage } from "../../engine/harness/code-coverage.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { clearAllCaches } from "../../engine/simulator/lru-cache.ts";
import { type FileHits, startCounting, takeHits } from "../../instrumentation/counters.ts";
import { registerHooks } from "../loader/hooks/typescript.mjs";
import { HitSum } from "./hits.ts";
import { instrumentForCoverage } from "./instrument.ts";
import { FileSelection } from "./selection.ts";
import type { CoverageSettings } from "./settings.ts";

/** Measures the tasks of a worker thread. It has to be created before the thread loads a model or a user's module. */
export class ThreadCoverage {
  /** The hits of loading the user's modules. */
  readonly #loading = new HitSum();
  /** The hits of loading any module, seatrial's models included. */
  readonly #allLoading = new HitSum();
  readonly #selection: FileSelection;
  #hasBegun = false;
  #sum = new HitSum();
  #runs = 0;

  constructor(settings: CoverageSettings) {
    const selection = new FileSelection(settings);
    const instrumentFile = (path: string) => {
      const file = selection.select(path);
      return file?.origin === "project" ? instrumentForCoverage(file, readFileSync(path, "utf8")) : null;
    };
    startCounting(instrumentFile);
    this.#selection = selection;
    registerHooks(new URL(`./hooks${extname(import.meta.url)}`, import.meta.url).href, { data: settings });
    instrumentCommonJs(instrumentFile);
  }

  /** Starts a task, and forgets the one before. Calls a function that loads the suite, unless it is loaded. */
  async begin(load: () => Promise<unknown>): Promise<void> {
    const before = this.#take();
    if (!this.#hasBegun) this.#allLoading.add(before);
    this.#hasBegun = true;
    this.#sum = new HitSum();
    this.#runs = 0;
    await load();
    const hits = this.#take();
    this.#allLoading.add(hits);
    this.#loading.add(hits.filter(({ layout }) => (JSON.parse(layout) as FileCoverage).origin === "project"));
  }

  /** The code that has run while this thread loaded modules. Every run may depend on what it computed. */
  get loadingHits(): readonly FileHits[] {
    return this.#allLoading.hits;
  }

  /** The same suite, whose runs the meter notices. */
  watch(suite: AnySuite): AnySuite {
    // A simulation runs without faults in these methods, in each worker.
    const uncounted = <T>(work: () => T): T => {
      this.#sum.add(this.#take());
      const result = work();
      this.#take();
      return result;
    };
    return {
      ...suite,
      arbitrary: (...given) => uncounted(() => suite.arbitrary(...given)),
      ...(suite.planFaults && { planFaults: (...given) => uncounted(() => suite.planFaults!(...given)) }),
      system: (scenario) => {
        this.#runs++;
        // Otherwise a run would have fewer hits after some runs than after others.
        clearAllCaches();
        return suite.system(scenario);
      },
    };
  }

  /** Does work that does not count. */
  async skip<T>(work: () => Promise<T>): Promise<T> {
    this.#sum.add(this.#take());
    try {
      return await work();
    } finally {
      this.#take();
    }
  }

  /**
   * The hits of the task. Each worker loads the user's modules once. That counts once for each run instead, so that
   * hits do not depend on the number of workers.
   */
  end(): readonly FileHits[] {
    this.#sum.add(this.#take());
    if (this.#runs > 0) this.#sum.add(this.#loading.hits, this.#runs);
    return this.#sum.hits;
  }

  #take(): readonly FileHits[] {
    return takeHits((file) => this.#selection.pathOf(file));
  }
}

/** `require` does not ask the hooks of ES modules. */
function instrumentCommonJs(instrumentFile: (path: string) => string | null): void {
  type Compile = (this: Module, source: string, path: string, ...rest: readonly unknown[]) => unknown;
  const prototype = Module.prototype as unknown as { _compile: Compile };
  const compile = prototype._compile;
  prototype._compile = function (source, path, ...rest) {
    // A source that differs from the file has passed through the hooks.
    const isAsWritten = () => readFileSync(path, "utf8").endsWith(source);
    const instrumented = instrumentFile(path);
    return compile.call(this, instrumented !== null && isAsWritten() ? instrumented : source, path, ...rest);
  };
}
