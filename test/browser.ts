import { spawnSync } from "node:child_process";

const found = spawnSync("sh", ["-c", "command -v chromium || command -v google-chrome"], { encoding: "utf8" });

/** The browser for tests of pages; empty: there is none. */
export const CHROMIUM = found.stdout.trim();
if (CHROMIUM === "") console.log("There is no Chromium on this machine: the tests of pages are skipped.");

/** Options that keep it from looking for a graphics card or the network. */
export const QUIET = [
  "--disable-gpu",
  "--disable-quic",
  "--disable-background-networking",
  "--disable-component-update",
];
