import type { ClientRequest } from "../../models/client/types.ts";
import type { RequestId } from "../../models/kernel/index.ts";
import type { Key, StoreState } from "../../models/store/types.ts";
import { SetChecker } from "../../src/engine/checkers/set.ts";
import { finalContent, liveKeys } from "./content.ts";
import { storeLedgerOf } from "./ledger.ts";
import { OtherWrites, under } from "./other-writes.ts";
import type { StoreProperty } from "./store-property.ts";

type SetWork = Extract<ClientRequest, { kind: "setAdd" | "setRead" }>;

/**
 * Checks a grow-only set that clients keep in the store: every element whose addition was acknowledged must appear in
 * all later reads, and in the set at the end.
 */
export const setComplete: StoreProperty = {
  id: "store/set-complete",
  kind: "always",
  summary: "A set has every element whose addition was acknowledged, and none that nobody added.",
  source: 'Jepsen, set workload: "every successfully added element is present in a final read, and nothing else is"',
  monitor(context) {
    const ledger = storeLedgerOf(context);
    const sets = new Map<Key, SetChecker>();
    const open = new Map<RequestId, SetWork>();
    const others = new OtherWrites("setAdd");

    function checkerOf(set: Key): SetChecker {
      return sets.getOrInsertComputed(set, () => new SetChecker());
    }

    function report(set: Key, wrong: string | null, where: string): void {
      if (wrong === null || others.touch(under(set))) return;
      context.violate(`set ${set}, ${where}: ${wrong}`, { set });
    }

    return ledger.feed.with({
      onRequest(_process, id, body) {
        if (!("session" in body)) return;
        others.take(body);
        if (body.kind === "setAdd") checkerOf(body.set).add(body.element);
        else if (body.kind === "setRead") checkerOf(body.set).beginRead(id);
        else return;
        open.set(id, body);
      },
      onReply({ id: client }, id, response) {
        const work = open.get(id);
        if (work === undefined || response.kind !== "done") return;
        open.delete(id);
        const checker = checkerOf(work.set);
        if (work.kind === "setAdd") {
          if (response.outcome === "ok") checker.acknowledge(work.element);
          else if (response.outcome === "failed") checker.refuse(work.element);
        } else if (response.outcome === "ok" && Array.isArray(response.result))
          report(work.set, checker.endRead(id, response.result), `read by ${client} (${id})`);
      },
      atEnd() {
        const final = finalContent(context, ledger);
        if (final === null) return;
        for (const [set, checker] of sets)
          report(set, checker.end(elementsOf(final.content, set)), `at the end at ${final.member}`);
      },
    });
  },
};

function elementsOf(content: StoreState, set: Key): string[] {
  return liveKeys(content, under(set)).map(([key]) => key.slice(`${set}/`.length));
}
