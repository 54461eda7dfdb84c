import type { RequestId } from "../../models/kernel/index.ts";
import { isMember, type StoreProperty } from "./store-property.ts";

export const leaderMoves: StoreProperty = {
  id: "store/leader-moves",
  kind: "always",
  summary: "A call to move leadership succeeds as soon as its member knows that the target leads, and only then.",
  source:
    'etcd, EtcdServer.MoveLeader: "transfers the leader to the given transferee", and waits until that member leads',
  monitor(context) {
    /**
     * The pending `moveLeader` requests. `hasLed` says whether the member has seen the target as leader since the
     * request arrived.
     */
    const open = new Map<RequestId, { readonly member: string; readonly to: string; hasLed: boolean }>();
    return {
      concerns: { changes: ["role", "currentTerm"], received: ["appendEntries", "installSnapshot"] },
      onRequest({ id: member }, id, body) {
        if (body.kind === "moveLeader") open.set(id, { member, to: body.to, hasLed: false });
      },
      onStep({ id }, _before, after) {
        if (open.size === 0 || after.kind !== "member") return;
        for (const call of open.values())
          if (
            call.member === id &&
            after.raft.leaderId === call.to &&
            after.server.waits.some(({ transferee }) => transferee === call.to)
          )
            call.hasLed = true;
      },
      onReply(process, id, response) {
        const call = open.get(id);
        if (call === undefined || !isMember(process)) return;
        open.delete(id);
        const { leaderId } = process.state.raft;
        const succeeds = response.kind === "moveLeader";
        if (succeeds ? leaderId === call.to : !call.hasLed) return;
        context.violate(
          succeeds
            ? `${call.member} reports that ${call.to} leads, but knows ${leaderId ?? "nobody"} as leader`
            : `${call.member} lets ${id} fail, although it learned in time that ${call.to} leads`,
          { request: id, target: call.to, response },
        );
      },
      onCrash({ id: crashed }) {
        for (const [id, { member }] of open) if (member === crashed) open.delete(id);
      },
    };
  },
};
