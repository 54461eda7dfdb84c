package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"strconv"
	"sync"
	"time"

	kv "example.com/key-value"
	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/raft"
)

// A member is the state machine, and wraps the log store. It prints the status whenever either changes.
type member struct {
	raft.LogStore

	mutex sync.Mutex
	node  *raft.Raft
	table kv.Table
	// A copy of the store, so that a status costs no transaction.
	entries   map[uint64]kv.Entry
	snapshots raft.SnapshotStore
	// The snapshot that the library last named, and the newest one at that time.
	named, newest kv.Position
}

func newMember(store raft.LogStore, snapshots raft.SnapshotStore) *member {
	m := &member{LogStore: store, snapshots: snapshots, table: kv.NewTable(), entries: map[uint64]kv.Entry{}}
	for index, last := kv.Must(store.FirstIndex()), kv.Must(store.LastIndex()); index <= last; index++ {
		var entry raft.Log
		// The store has a gap where a snapshot was installed.
		if store.GetLog(index, &entry) == nil {
			m.remember(&entry)
		}
	}
	return m
}

func (m *member) watch(node *raft.Raft) {
	m.update(func() { m.node = node })
	// The filter runs at the moment of the change, which a channel would miss.
	node.RegisterObserver(raft.NewObserver(nil, false, func(seen *raft.Observation) bool {
		if _, isRole := seen.Data.(raft.RaftState); isRole {
			m.update(func() {})
		}
		return false
	}))
	// The library tells nobody about a new term, or about the commit of a no-op.
	go func() {
		for range time.Tick(500 * time.Millisecond) {
			m.update(func() {})
		}
	}()
}

func (m *member) StoreLog(entry *raft.Log) error {
	return m.StoreLogs([]*raft.Log{entry})
}

func (m *member) StoreLogs(entries []*raft.Log) error {
	kv.Check(m.LogStore.StoreLogs(entries))
	m.update(func() {
		for _, entry := range entries {
			m.remember(entry)
		}
	})
	return nil
}

func (m *member) DeleteRange(first, last uint64) error {
	kv.Check(m.LogStore.DeleteRange(first, last))
	m.update(func() {
		maps.DeleteFunc(m.entries, func(index uint64, _ kv.Entry) bool { return first <= index && index <= last })
	})
	return nil
}

func (m *member) remember(entry *raft.Log) {
	command := string(entry.Data)
	if entry.Type == raft.LogConfiguration {
		command = fmt.Sprint(raft.DecodeConfiguration(entry.Data))
	}
	m.entries[entry.Index] = kv.Entry{Term: entry.Term, Command: command}
}

func (m *member) Apply(entry *raft.Log) any {
	var command kv.Command
	kv.Check(json.Unmarshal(entry.Data, &command))
	var result string
	m.update(func() {
		details := map[string]any{"applied": m.table.Index, "next": entry.Index}
		assert.Always(entry.Index > m.table.Index, "entries are applied in order", details)
		m.table.Index, result = entry.Index, m.table.Apply(command)
	})
	return result
}

func (m *member) read(command kv.Command) (value string) {
	m.update(func() { value = m.table.Apply(command) })
	return value
}

func (m *member) Snapshot() (raft.FSMSnapshot, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	content, err := json.Marshal(m.table)
	return snapshot(content), err
}

func (m *member) Restore(from io.ReadCloser) error {
	table := kv.NewTable()
	if err := json.NewDecoder(from).Decode(&table); err != nil {
		return err
	}
	m.update(func() { m.table = table })
	return nil
}

type snapshot []byte

func (s snapshot) Persist(to raft.SnapshotSink) error {
	_, err := to.Write(s)
	return err
}

func (snapshot) Release() {}

var roles = map[raft.RaftState]string{raft.Follower: "follower", raft.Candidate: "candidate", raft.Leader: "leader"}

// update makes a change, and prints the status.
func (m *member) update(change func()) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	change()
	if m.node == nil {
		return
	}
	status := kv.Status{FirstIndex: 1, Applied: m.table}
	// The store may keep entries below a snapshot, even stale ones. They are no part of the log.
	if newest := m.newestSnapshot(); newest.Index > 0 {
		status.Snapshot, status.FirstIndex = &newest, newest.Index+1
	}
	for index := status.FirstIndex; m.entries[index].Term > 0; index++ {
		status.Log = append(status.Log, m.entries[index])
	}
	status.Voters, status.Learners = membersOf(m.node)
	// A leader steps down before it takes a new term, so the term is read first.
	status.Term, status.CommitIndex = m.node.CurrentTerm(), m.node.CommitIndex()
	status.Role = roles[m.node.State()]
	status.Print()
}

// newestSnapshot is the one that a restart would read. The library names the one that was completed last, which may be
// a slow snapshot of its own behind a newer one from the leader.
func (m *member) newestSnapshot() kv.Position {
	stats := m.node.Stats()
	number := func(name string) uint64 { return kv.Must(strconv.ParseUint(stats[name], 10, 64)) }
	named := kv.Position{Index: number("last_snapshot_index"), Term: number("last_snapshot_term")}
	if named != m.named {
		m.named, m.newest = named, named
		for _, stored := range kv.Must(m.snapshots.List()) {
			if m.newest.Index < stored.Index && stored.Index <= number("applied_index") {
				m.newest = kv.Position{Index: stored.Index, Term: stored.Term}
			}
		}
	}
	return m.newest
}

func membersOf(node *raft.Raft) (voters, learners []string) {
	for _, server := range node.GetConfiguration().Configuration().Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, string(server.ID))
		} else {
			learners = append(learners, string(server.ID))
		}
	}
	return voters, learners
}
