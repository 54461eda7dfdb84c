import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { hooksOf, isRecreatedByUpgrades } from "../../cluster/manifests/hooks.ts";
import { type ManifestFile, type Manifests, readInstallation } from "../../cluster/manifests/index.ts";
import { imageNameOf, knownProgramOf } from "../application/guesses/known-programs.ts";
import { contentsOf } from "../application/guesses/settings.ts";
import { besides, containersOf, hasClaims } from "../application/selection.ts";
import { finding } from "../findings/context.ts";
import { referencesIn } from "../references.ts";
import type { Finding } from "../result.ts";

/**
 * Reports Secrets that a Helm chart fills with new random values at each upgrade, although stored data depends on the
 * old values.
 */
export function randomSecrets(
  files: readonly ManifestFile[],
  { objects }: Manifests,
  namespace: string,
): readonly Finding[] {
  const stores = objects.map(({ object }) => object).filter(storesPassword);
  return objects.flatMap(({ object: secret, file }) => {
    if (secret.kind !== "Secret" || (hooksOf(secret).length > 0 && !isRecreatedByUpgrades(secret))) return [];
    const store = besides(secret, stores).find((one) =>
      referencesIn(one).some(({ kind, name }) => kind === "Secret" && name === secret.metadata.name),
    );
    const before = contentsOf(secret);
    const lasting = [...before.keys()].filter((key) => /encrypt|fernet/i.test(key) || (store && /pass/i.test(key)));
    if (lasting.length === 0) return [];
    const upgrade = files.map(({ path, redraw }) => ({ path, text: redraw?.(file) ?? "" }));
    const { stored } = readInstallation(upgrade, { namespace, isSimulated: () => true, convert: (one) => one });
    const after = contentsOf(stored.find((one) => displayNameOf(one) === displayNameOf(secret)));
    const key = lasting.find((one) => after.has(one) && after.get(one) !== before.get(one));
    if (key === undefined) return [];
    return finding(secret, "random-secret", "warning", {
      field: "data",
      text: `gets a new random ${key} at each helm upgrade, but ${store === undefined ? "stored data needs" : `the volume of ${displayNameOf(store)} keeps`} the old one`,
      fix: "set the value yourself, or let the template keep it with lookup",
    });
  });
}

/**
 * Matches the databases and brokers that read their password at every start. Other databases store it at their first
 * start.
 */
const REREADS_PASSWORD = /redis|valkey|keydb|dragonfly|minio|clickhouse|nats|kafka|zookeeper|prometheus/;

function storesPassword(workload: KubeObject): boolean {
  const stores = containersOf(workload).filter((one) => knownProgramOf(one).keepsData);
  return stores.some((one) => !REREADS_PASSWORD.test(imageNameOf(one))) && hasClaims(workload);
}
