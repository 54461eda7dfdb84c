// This module must not import a model, even indirectly: a module that is loaded before the hook gets no counters.
import { readFileSync } from "node:fs";
import { type LoadFnOutput, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { startCounting } from "../../instrumentation/counters.ts";
import { IS_COMPILED, readSource } from "../../os/own-files.ts";
import { compileForPackage, separateChunks, sourceOfModule } from "../loader/hooks/chunks.ts";
import { instrumentForCoverage } from "./instrument.ts";
import type { ThreadCoverage } from "./meter.ts";
import { cachedText } from "./model-cache.ts";
import { FileSelection, selectModel } from "./selection.ts";
import type { CoverageSettings } from "./settings.ts";
import type { SourceFile } from "./sources.ts";

/**
 * Adds coverage counters to the measured files that this thread loads from now on, and returns their meter. Call it
 * before tsx is registered, which then compiles the instrumented sources.
 */
export async function instrumentThread(settings: CoverageSettings): Promise<ThreadCoverage> {
  const selection = new FileSelection(settings);
  startCounting((path) => {
    const file = selection.select(path);
    return file?.origin === "project" ? instrumentForCoverage(file, readFileSync(path, "utf8")) : null;
  });
  if (IS_COMPILED && !settings.skipsModels) separateChunks(/^models\//, compileModel);
  registerHooks({
    load(url, context, nextLoad) {
      // A patched suite has edited sources, which do not count.
      const isOnDisk = url.startsWith("file:") && !/[?&]edits=/.test(url);
      const file = isOnDisk ? selection.select(fileURLToPath(url)) : null;
      if (file === null) return nextLoad(url, context);
      const text = readFileSync(file.file, "utf8");
      return file.origin === "seatrial" ? loadModel(file, text) : loadScript(file, text, nextLoad(url, context).format);
    },
  });
  return new (await import("./meter.ts")).ThreadCoverage(selection);
}

function loadModel(file: SourceFile, text: string): LoadFnOutput {
  const source = cachedText(["code", file.path, text], () => instrumentForCoverage(file, text));
  return { format: "module-typescript", source, shortCircuit: true };
}

/** A package measures the sources of its models, as a checkout does. */
function compileModel(url: string): string {
  const path = sourceOfModule(url);
  const [file, text] = [selectModel(path), readSource(path)];
  return cachedText(["compiled", url, text], () =>
    compileForPackage(url, file ? instrumentForCoverage(file, text) : text),
  );
}

/** The result has no `responseURL`, because tsx would then read a CommonJS file from the disk again. */
function loadScript(file: SourceFile, text: string, format: LoadFnOutput["format"]): LoadFnOutput {
  const needsCompiler = format === "commonjs" && (file.path.endsWith(".cts") || /^(?:import|export)[\s{*]/m.test(text));
  return { format: needsCompiler ? "commonjs-typescript" : format, source: instrumentForCoverage(file, text) };
}
