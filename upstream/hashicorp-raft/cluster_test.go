// Package raft_test shows findings in hashicorp/raft with a native build, its public API, and its stores and transport
// in memory. A test passes while its finding is there.
package raft_test

import (
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A member is also its own state machine, which counts commands.
type member struct {
	*raft.Raft
	id        raft.ServerID
	transport *raft.InmemTransport
	applied   atomic.Int64
	restores  atomic.Int64
	// Held by a test to delay the writing of the member's own snapshots.
	disk sync.Mutex
}

func (m *member) Apply(*raft.Log) any { return m.applied.Add(1) }
func (m *member) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot{m.applied.Load(), &m.disk}, nil
}
func (m *member) Restore(from io.ReadCloser) error {
	content, err := io.ReadAll(from)
	m.applied.Store(int64(len(content)))
	m.restores.Add(1)
	return err
}

type snapshot struct {
	commands int64
	disk     *sync.Mutex
}

func (snapshot) Release() {}
func (s snapshot) Persist(to raft.SnapshotSink) error {
	s.disk.Lock()
	defer s.disk.Unlock()
	_, err := to.Write(make([]byte, s.commands))
	return err
}

type cluster struct {
	*testing.T
	members []*member
}

// start returns three connected voters. Only a test takes snapshots.
func start(t *testing.T, trailingLogs uint64) cluster {
	c := cluster{T: t}
	var first raft.Configuration
	for _, id := range []raft.ServerID{"a", "b", "c"} {
		address, transport := raft.NewInmemTransport(raft.ServerAddress(id))
		c.members = append(c.members, &member{id: id, transport: transport})
		first.Servers = append(first.Servers, raft.Server{ID: id, Address: address})
	}
	c.connectAll()
	for _, m := range c.members {
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput, config.TrailingLogs = m.id, io.Discard, trailingLogs
		config.SnapshotInterval = 24 * time.Hour
		store := raft.NewInmemStore()
		var err error
		m.Raft, err = raft.NewRaft(config, m, store, store, raft.NewInmemSnapshotStore(), m.transport)
		c.check(err)
		c.check(m.BootstrapCluster(first).Error())
		t.Cleanup(func() { m.Shutdown().Error() })
	}
	return c
}

func (c cluster) connectAll() {
	for _, from := range c.members {
		for _, to := range c.members {
			from.transport.Connect(to.transport.LocalAddr(), to.transport)
		}
	}
}

func (c cluster) cutOff(m *member) {
	m.transport.DisconnectAll()
	for _, other := range c.members {
		other.transport.Disconnect(m.transport.LocalAddr())
	}
}

// leader waits for a leader other than `except`.
func (c cluster) leader(except *member) *member {
	var found int
	c.await(func() bool {
		found = slices.IndexFunc(c.members, func(m *member) bool { return m != except && m.State() == raft.Leader })
		return found >= 0
	})
	return c.members[found]
}

func (c cluster) await(holds func() bool) {
	c.Helper()
	for deadline := time.Now().Add(30 * time.Second); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.Fatal("timed out")
		}
	}
}

// propose returns the future of the last command.
func (m *member) propose(commands int) (last raft.Future) {
	for range commands {
		last = m.Raft.Apply(nil, 0)
	}
	return last
}

func (c cluster) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}
