import { writeFileSync } from "node:fs";
import { setTimeout as after } from "node:timers/promises";
import { ControlPlane } from "../../control-plane.ts";
import { answersOf } from "./asking.ts";
import { stepsOf } from "./cases.ts";

const COUNT = 5000;

/** kube-apiserver has controllers for these, which write a status a moment later. */
const CONTROLLED = /customresourcedefinitions|apiservices|flowschemas/;

/** Records the answers of a real API server: npx tsx upstream/api/generated/record.ts BINARIES SEED FILE */
const [binaries = "", seed = "", file = ""] = process.argv.slice(2);
const steps = stepsOf(Number(seed), COUNT);
const controlPlane = new ControlPlane(binaries);
try {
  // As envtest and `serve --bare` have it.
  await controlPlane.start({
    "disable-admission-plugins": "ServiceAccount",
    "allow-privileged": "true",
    "service-account-issuer": "https://kubernetes.default.svc.cluster.local",
  });
  const answers = await answersOf(async (asked) => {
    const response = await controlPlane.ask(asked);
    if (asked.method !== "GET" && CONTROLLED.test(asked.path) && !asked.path.includes("dryRun")) await after(300);
    return response;
  }, steps);
  writeFileSync(file, JSON.stringify({ seed: Number(seed), steps, answers }));
} finally {
  await controlPlane.stop();
}
