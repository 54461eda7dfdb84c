/** Registers the sandboxes of Node and Go programs for coverage, mutation testing and queues. */
import { join, sep } from "node:path";
import { registerSandbox } from "../../engine/harness/suite/sandbox.ts";
import { pluralize } from "../../engine/narration/numbers.ts";
import { preparedGoPrograms } from "./go/build/index.ts";
import { packShipments } from "./go/build/shipped.ts";
import { listLeftBehind } from "./left-behind.ts";
import { bundledPrograms, preparedPrograms, programOf } from "./node/bundle.ts";
import { WITHHELD_FILE, type WithheldList } from "./node/modules/withheld.ts";
import { runsGo } from "./node/program-config.ts";

registerSandbox({
  listFiles: (config) => (runsGo(config) ? [config.root] : programOf(config.program, config.root).listOwnFiles()),
  listMainFiles: bundledPrograms,
  shipment(entries) {
    const programs = preparedPrograms().filter(({ file }) => entries.includes(file));
    // The runner sends real components itself, without the files of their module.
    const binaries = preparedGoPrograms().filter(({ tested }) => tested === undefined);
    const roots = binaries.map(({ program }) => program.root);
    return {
      roots,
      binaries: binaries.length === 0 ? null : pluralize(binaries.length, "Go binary", "Go binaries"),
      // The run without faults has shown which packages computed imports reach.
      packages: programs.flatMap((program) => program.usedPackages()),
      // Workers get the modules of Go programs, and build nothing.
      isBuilt: (file) =>
        roots.some((root) => file.startsWith(join(root, "vendor") + sep)) ||
        binaries.some(({ path }) => path === file && path.endsWith(".wasm")),
      extraFiles(base, packed, tops, results) {
        const withheld: WithheldList = {
          ...listLeftBehind(base, packed, tops, results),
          above: [...new Set(programs.flatMap(({ project }) => project.namesAbove()))].sort(),
        };
        const modules = binaries.length === 0 ? [] : packShipments(base, binaries);
        return [...modules, [WITHHELD_FILE, Buffer.from(JSON.stringify(withheld))]];
      },
    };
  },
});
