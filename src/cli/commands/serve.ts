import process from "node:process";
import { pageListener } from "../../kubernetes/play/pages/served.ts";
import { type ServeCommandOptions, startServing } from "../../kubernetes/serve/server/serving.ts";
import { displayPath } from "../../os/files.ts";
import { setOptimizationLimited } from "../../runner/workers/v8-flags.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { catchInterrupts } from "../interrupt.ts";

// A package has this module as one bundle, which starts much faster than the modules in it.
export { startApiServer } from "../../kubernetes/serve/server/envtest/api-server.ts";
export { setOptimizationLimited };

/** Serves the API of a simulated cluster until it is interrupted. */
export async function serveCommand(options: ServeCommandOptions): Promise<ExitStatus> {
  setOptimizationLimited(true);
  const warn = (line: string) => process.stderr.write(`warning: ${line}\n`);
  const { cluster, ticker, close, pageUrl } = await startServing(options, pageListener, warn);
  const interrupts = catchInterrupts(() => ticker.stop());
  let hasTerminal = true;
  const hangUp = () => {
    hasTerminal = false;
    ticker.stop();
  };
  process.on("SIGHUP", hangUp);
  const hint = `KUBECONFIG=${displayPath(options.kubeconfig)} kubectl get pods -A`;
  process.stdout.write(`See it: ${pageUrl}\nReady: ${cluster.objects("nodes").length} nodes. Try: ${hint}\n`);
  if (options.open === true) await (await import("open")).default(pageUrl);
  try {
    await ticker.beats();
  } finally {
    await close().finally(() => {
      interrupts.release();
      process.off("SIGHUP", hangUp);
    });
  }
  if (hasTerminal) process.stdout.write(`Recorded: seatrial replay ${displayPath(options.record)}\n`);
  return EXIT.holds;
}
