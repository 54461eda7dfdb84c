/** Gives the API server of the small worlds the default admission plugins and the admission policies of a whole cluster. */
import { PLUGINS, REGISTERED } from "../../../models/apiserver/admission/dynamic/types.ts";
import { RUNTIME_CLASSES } from "../../../models/apiserver/admission/runtime-class.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest, UserName } from "../../../models/machinery/api.ts";
import { valueAt } from "../../../models/machinery/meta.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import { rulesWithCel } from "../cluster/http/admission-rules.ts";
import { Api, objectsOf, type Store, tableOf } from "../suites/small-worlds/api.ts";
import { QUOTAS } from "./quotas.ts";

/**
 * The plugins that run only while the store has objects of their resource. A pod may name a RuntimeClass that only the
 * user's real cluster has. Looking for policies would make each answer depend on the tables of all custom resources.
 */
const NEEDED_RESOURCES = [
  ["RuntimeClass", RUNTIME_CLASSES],
  [PLUGINS.mutating.policies, REGISTERED.mutating.policies],
  [PLUGINS.validating.policies, REGISTERED.validating.policies],
] as const;

/**
 * Returns the plugins that do not run. As in the cluster of a program, pods need no service account and claims no class,
 * because real clusters have them and simulations usually do not. But a class that cannot expand volumes has its effect.
 */
function disabledPluginsIn(store: Store): readonly string[] {
  const canExpand = objectsOf(store, "storageclasses").every((one) => valueAt(one, ".allowVolumeExpansion") === true);
  return [
    "ServiceAccountToken",
    ...(canExpand ? ["PersistentVolumeClaimResize"] : []),
    ...NEEDED_RESOURCES.filter(([, resource]) => tableOf(store, resource).objects.size === 0).map(([name]) => name),
  ];
}

export class AdmittingApi implements Pick<Api, "initial" | "serve"> {
  /** The server for each set of disabled plugins. */
  readonly #servers = new Map<string, Api>();
  readonly initial = this.#serverFor({ tables: {}, others: {} }).initial;

  serve(store: Store, request: ApiRequest, nowUs: Micros, user?: UserName): ReturnType<Api["serve"]> {
    const served = this.#serverFor(store).serve(store, request, nowUs, user);
    // A creation is charged to quotas before its name is found to be taken. The real controller corrects that within five
    // minutes. Here the charge is dropped at once, because each retry would otherwise count as a write.
    const isChargedInVain = !isSuccess(served.response) && served.changes.some(({ resource }) => resource === QUOTAS);
    return isChargedInVain ? { store, changes: [], response: served.response } : served;
  }

  #serverFor(store: Store): Api {
    const disableAdmissionPlugins = disabledPluginsIn(store);
    return this.#servers.getOrInsertComputed(disableAdmissionPlugins.join(), () => {
      const rules = { ...rulesWithCel(false), countsUids: true };
      return new Api(rules, { disableAdmissionPlugins, skipsPolicyStatus: true });
    });
  }
}
