// Load with `node --import`. Makes `performance.now()` count the CPU time of the process, all threads together. Time
// limits and durations of seatrial are then CPU seconds, on a busy machine too, and in released versions too.
import { performance } from "node:perf_hooks";
import process from "node:process";

performance.now = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};
