import { simulate } from "seatrial";

// npx seatrial run examples/go/operator/simulation.ts
// With BUG=crash or BUG=stale in front, the operator has a planted bug.
simulate("vaults", {
  program: new URL("./cmd", import.meta.url),
  cluster: { manifests: new URL("./config", import.meta.url) },
  campaign: "faultPoints",
  env: { BUG: process.env["BUG"] ?? "", READ_YOUR_WRITES: process.env["READ_YOUR_WRITES"] ?? "" },
});
