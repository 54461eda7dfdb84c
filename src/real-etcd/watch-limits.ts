/**
 * Lets a scenario lower the limits of etcd's watches, for which etcd has no settings. With its own limits, a watcher
 * blocks only after 128 KiB and 128 further responses, and a response is split only above 512 KiB.
 */
import type { StoreSystemSpec } from "../raft-suites/store/scenario.ts";

/** The line that a member prints when it finds the channel of a watcher full. */
export const BLOCKED_LINE = "seatrial: a watcher is blocked, because its channel is full";

const MVCC = `package mvcc

import (
	"fmt"
	"os"
)

func init() {
	if limits := os.Getenv("SEATRIAL_WATCH_LIMITS"); limits != "" {
		fmt.Sscan(limits, &chanBufLen, &watchBatchMaxRevs)
	}
}

func seatrialBlocked() { fmt.Println("${BLOCKED_LINE}") }
`;

/** The padding fills a whole HTTP/2 window, so gRPC's own flow control lets one response pass for each that is read. */
const RPC = `package v3rpc

import (
	"fmt"
	"os"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

var seatrialFragmentBytes = os.Getenv("SEATRIAL_WATCH_FRAGMENT_BYTES")
var seatrialPadding = strings.Repeat(" ", 65536)

// The type of the limit depends on the release. An empty text leaves it unchanged.
func seatrialLowerLimit(limit interface{}) { fmt.Sscan(seatrialFragmentBytes, limit) }

type seatrialStream struct{ pb.Watch_WatchServer }

func (s seatrialStream) Send(response *pb.WatchResponse) error {
	if seatrialFragmentBytes != "" && len(response.Events) > 0 {
		response.CancelReason = seatrialPadding
	}
	return s.Watch_WatchServer.Send(response)
}
`;

/** @param mvcc the folder of the package mvcc in this release */
export function watchChanges(mvcc: string) {
  const file = "etcdserver/api/v3rpc/watch.go";
  return {
    added: { [`${mvcc}/seatrial-watch.go`]: MVCC, "etcdserver/api/v3rpc/seatrial-watch.go": RPC },
    edits: [
      { file: `${mvcc}/watchable_store.go`, find: "w.victim = true", replace: "w.victim = true; seatrialBlocked()" },
      { file, find: "gRPCStream:  stream,", replace: "gRPCStream: seatrialStream{stream}," },
      {
        file,
        find: "serr = sendFragments(wr, sws.maxRequestBytes,",
        replace: "limit := sws.maxRequestBytes; seatrialLowerLimit(&limit); serr = sendFragments(wr, limit,",
      },
    ],
  };
}

export function watchEnvironment({ watchLimits }: StoreSystemSpec): Record<string, string> {
  if (watchLimits === undefined) return {};
  return {
    SEATRIAL_WATCH_LIMITS: `${watchLimits.channelResponses} ${watchLimits.batchRevisions}`,
    SEATRIAL_WATCH_FRAGMENT_BYTES: String(watchLimits.fragmentBytes),
  };
}
