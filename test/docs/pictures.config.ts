// `npm run pictures`. Vitest runs the script, because it provides the packed package and the checks of the commands.
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: { include: ["test/docs/pictures.ts"], globalSetup: "test/e2e-setup.mjs", testTimeout: 900_000 },
});
