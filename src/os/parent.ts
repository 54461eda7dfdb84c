/** Notices the end of the process that has started this one. */
import process from "node:process";

const POLL_MS = 500;

/** Calls `onExit` once after the parent process has ended. Returns a function that cancels this. */
export function watchParent(onExit: () => void): () => void {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    onExit();
  }, POLL_MS).unref();
  return () => clearInterval(timer);
}

let cancel = () => {};

/**
 * Sends this process SIGTERM when the shell of `npx` or `npm run` has ended. npm passes a signal on only to that shell,
 * and dash then ends without passing it further.
 */
export function endWithPackageManager(): void {
  if (waitsForSeatrial(process.env["npm_lifecycle_script"] ?? ""))
    cancel = watchParent(() => process.kill(process.pid, "SIGTERM"));
}

/** Cancels {@link endWithPackageManager}, for a process that has got the signal itself. */
export function outlivePackageManager(): void {
  cancel();
}

/** Whether a shell script runs seatrial, and starts nothing in the background that is meant to outlive it. */
export function waitsForSeatrial(script: string): boolean {
  return /(?:^|[;&|])\s*(?:\w+=\S*\s+)*["']?seatrial["']?(?:\s|$)/.test(script) && !/(?<![&>])&(?!&)/.test(script);
}
