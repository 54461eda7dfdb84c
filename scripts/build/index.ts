/** Builds `dist`. "Loading code" in src/runner/README.md explains the package. */
import { cpSync, globSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT, SOURCES_HASH } from "../../src/os/own-files.ts";
import { recordProvenance } from "../../src/runner/change/revision/provenance.ts";
import { ownSourcesHash } from "../../src/runner/loader/code-identity.ts";
import { MODULE_TABLE } from "../../src/runner/loader/hooks/chunks.ts";
import { archiveSources, writeArchive } from "./archives.ts";
import { bundle } from "./bundle.ts";
import { writeDeclarations } from "./declarations.ts";
import { planChunks } from "./module-table.ts";

/** Code reads these files beside its module, and a message tells users to copy one of them. */
const BESIDE_MODULES = ["src/real-etcd/etcd.proto", "src/init/messages/*.txt"];

rmSync(join(PROJECT_ROOT, "dist"), { recursive: true, force: true });
const plan = await planChunks();
writeArchive("dist", new Map(await bundle(plan)).set(MODULE_TABLE, JSON.stringify(plan.modules)));
for (const path of globSync(BESIDE_MODULES, { cwd: PROJECT_ROOT }))
  cpSync(join(PROJECT_ROOT, path), join(PROJECT_ROOT, "dist", path));
archiveSources();
await writeDeclarations();
writeFileSync(join(PROJECT_ROOT, SOURCES_HASH), ownSourcesHash());
// With this hash, a report can say that a violation does not come from a change of the user.
recordProvenance();
