import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";

/** A command that bash runs as in a terminal, in a process group of its own, without the variables of vitest, npm and CI. */
export class Job {
  output = "";
  readonly ended: Promise<number | null>;
  readonly #child;

  constructor(text: string, cwd: string, added: NodeJS.ProcessEnv, signal: AbortSignal) {
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(VITEST.*|CI|GITHUB_.*|FORCE_COLOR|INIT_CWD|KUBECONFIG|npm_.*)$/.test(name),
    );
    // Offline, npx fails instead of installing a missing command from a registry.
    const env = {
      ...Object.fromEntries(inherited),
      TERM: "xterm",
      ...added,
      NO_COLOR: "1",
      npm_config_offline: "true",
    };
    this.#child = spawn("bash", ["-c", text], { cwd, env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.setEncoding("utf8").on("data", (chunk: string) => (this.output += chunk));
    const kill = () => this.stop("SIGKILL");
    signal.addEventListener("abort", kill);
    this.ended = once(this.#child, "close").then(([status]) => {
      signal.removeEventListener("abort", kill);
      return status;
    });
  }

  /** Waits until the output has a line that begins with "Ready", or the command ends. */
  async isReady(): Promise<boolean> {
    const ended = this.ended.then(() => "ended");
    while (!/^Ready/m.test(this.output))
      if ((await Promise.race([once(this.#child.stdout, "data"), ended])) === "ended") return false;
    return true;
  }

  stop(signal: NodeJS.Signals): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) process.kill(-this.#child.pid!, signal);
  }
}
