// Command peers measures other tools at the jobs that our benchmarks do, for `npm run bench -- peers`.
//
//	peers raft ENTRIES     three members of etcd's raft in memory, one proposal of 16 bytes at a time
//	peers histories FOLDER Porcupine on the recorded histories of its own test data
//
// It prints one line of JSON.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"runtime"
	"strconv"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

func main() {
	// The models run on one core, and so do their peers.
	runtime.GOMAXPROCS(1)
	var result any
	switch {
	case len(os.Args) == 3 && os.Args[1] == "raft":
		entries, err := strconv.Atoi(os.Args[2])
		must(err)
		commit(entries / 10)
		result = map[string]float64{"seconds": commit(entries).Seconds()}
	case len(os.Args) == 3 && os.Args[1] == "histories":
		result = checkHistories(os.Args[2])
	default:
		fmt.Fprintln(os.Stderr, "usage: peers raft ENTRIES | peers histories FOLDER")
		os.Exit(2)
	}
	must(json.NewEncoder(os.Stdout).Encode(result))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

type member struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	applied int
	index   uint64
}

type cluster struct {
	members []*member
	queue   []raftpb.Message
}

func newCluster(size uint64) *cluster {
	c := &cluster{}
	var peers []raft.Peer
	for id := uint64(1); id <= size; id++ {
		peers = append(peers, raft.Peer{ID: id})
	}
	for _, peer := range peers {
		storage := raft.NewMemoryStorage()
		node, err := raft.NewRawNode(&raft.Config{
			ID: peer.ID, ElectionTick: 10, HeartbeatTick: 1, Storage: storage,
			MaxSizePerMsg: math.MaxUint64, MaxInflightMsgs: 256,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		must(err)
		must(node.Bootstrap(peers))
		c.members = append(c.members, &member{node: node, storage: storage})
	}
	return c
}

// work carries out what a member has ready: its disk is instant, and its messages go to the queue.
func (c *cluster) work(m *member) {
	for m.node.HasReady() {
		ready := m.node.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			must(m.storage.SetHardState(ready.HardState))
		}
		must(m.storage.Append(ready.Entries))
		c.queue = append(c.queue, ready.Messages...)
		for _, entry := range ready.CommittedEntries {
			m.index = entry.Index
			if entry.Type == raftpb.EntryConfChange {
				var change raftpb.ConfChange
				must(change.Unmarshal(entry.Data))
				m.node.ApplyConfChange(change)
			} else if len(entry.Data) > 0 {
				m.applied++
			}
		}
		m.node.Advance(ready)
	}
}

func (c *cluster) deliver() {
	for head := 0; head < len(c.queue); head++ {
		message := c.queue[head]
		to := c.members[message.To-1]
		must(to.node.Step(message))
		c.work(to)
	}
	c.queue = c.queue[:0]
}

// commit returns how long three members take to commit and apply so many entries, one after the other.
func commit(entries int) time.Duration {
	c := newCluster(3)
	for _, m := range c.members {
		c.work(m)
	}
	leader := c.members[0]
	must(leader.node.Campaign())
	c.work(leader)
	c.deliver()
	runtime.GC()
	data := []byte("command-00000000")
	start := time.Now()
	for i := 1; i <= entries; i++ {
		must(leader.node.Propose(data))
		c.work(leader)
		c.deliver()
		if i%10_000 == 0 {
			for _, m := range c.members {
				must(m.storage.Compact(m.index - 1000))
			}
		}
	}
	took := time.Since(start)
	for _, m := range c.members {
		if m.applied != entries {
			panic(fmt.Sprintf("a member has applied %d of %d entries", m.applied, entries))
		}
	}
	return took
}
