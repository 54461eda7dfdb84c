import { availableParallelism } from "node:os";
import process from "node:process";
import { connectQueue, toUsageError } from "../../runner/queue/connection.ts";
import { QueueWorker } from "../../runner/queue/worker.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { catchInterrupts, INTERRUPTED } from "../interrupt.ts";

/** The options of `worker`, as commander gives them. */
export interface WorkerCommandOptions {
  readonly workers?: number;
}

/** Makes runs for the campaigns on a queue until it is interrupted. */
export async function workerCommand(address: string, options: WorkerCommandOptions): Promise<ExitStatus> {
  const say = (line: string) => void process.stderr.write(`${line}\n`);
  const connection = await connectQueue(address, say);
  const interrupts = catchInterrupts(() => say(INTERRUPTED));
  say(`Waiting for campaigns on ${connection.shown}`);
  try {
    await QueueWorker.work(connection, options.workers ?? availableParallelism(), { signal: interrupts.signal, say });
    return EXIT.holds;
  } catch (error) {
    throw toUsageError(error, connection.shown);
  } finally {
    interrupts.release();
    connection.redis.disconnect();
  }
}
