package main

import (
	"encoding/binary"
	"encoding/json"

	kv "example.com/key-value"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// The library reads from memory. Every change goes to bbolt first.
type storage struct {
	*raft.MemoryStorage
	db *bolt.DB
}

var (
	stateBucket, logBucket = []byte("state"), []byte("log")
	hardKey, snapshotKey   = []byte("hard"), []byte("snapshot")
)

// openStorage reads a member's disk. If that is empty, the first voters begin with the same snapshot.
func openStorage(path string, voters []uint64) *storage {
	open := func(path string) (*bolt.DB, error) { return bolt.Open(path, 0o600, nil) }
	s := &storage{raft.NewMemoryStorage(), kv.OpenDatabase(path, open)}
	stored := raft.Ready{HardState: &pb.HardState{}, Snapshot: &pb.Snapshot{}}
	s.update(func(state, log *bolt.Bucket) {
		kv.Check(proto.Unmarshal(state.Get(hardKey), stored.HardState))
		kv.Check(proto.Unmarshal(state.Get(snapshotKey), stored.Snapshot))
		kv.Check(log.ForEach(func(_, value []byte) error {
			entry := &pb.Entry{}
			stored.Entries = append(stored.Entries, entry)
			return proto.Unmarshal(value, entry)
		}))
	})
	s.load(stored)
	if raft.IsEmptyHardState(stored.HardState) && len(voters) > 0 {
		one, table := new(uint64(1)), kv.NewTable()
		table.Index = *one
		metadata := &pb.SnapshotMetadata{Index: one, Term: one, ConfState: &pb.ConfState{Voters: voters}}
		snapshot := &pb.Snapshot{Metadata: metadata, Data: kv.Must(json.Marshal(table))}
		s.save(raft.Ready{HardState: &pb.HardState{Term: one, Commit: one}, Snapshot: snapshot})
	}
	return s
}

func (s *storage) save(ready raft.Ready) {
	hasSnapshot, hasState := !raft.IsEmptySnap(ready.Snapshot), !raft.IsEmptyHardState(ready.HardState)
	if !hasSnapshot && !hasState && len(ready.Entries) == 0 {
		return
	}
	s.update(func(state, log *bolt.Bucket) {
		if hasSnapshot {
			put(state, snapshotKey, ready.Snapshot)
			deleteEntries(log, func(uint64) bool { return true })
		}
		if hasState && bug == "forgets-votes" {
			put(state, hardKey, &pb.HardState{Commit: ready.Commit})
		} else if hasState {
			put(state, hardKey, ready.HardState)
		}
		if len(ready.Entries) > 0 {
			deleteEntries(log, func(index uint64) bool { return index >= ready.Entries[0].GetIndex() })
		}
		for _, entry := range ready.Entries {
			put(log, binary.BigEndian.AppendUint64(nil, entry.GetIndex()), entry)
		}
	})
	s.load(ready)
}

func (s *storage) load(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		kv.Check(s.ApplySnapshot(ready.Snapshot))
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		kv.Check(s.SetHardState(ready.HardState))
	}
	kv.Check(s.Append(ready.Entries))
}

// compact replaces the entries up to an index by a snapshot. A few stay in memory, for followers that are just behind.
func (s *storage) compact(index uint64, configuration *pb.ConfState, data []byte) *pb.Snapshot {
	snapshot := kv.Must(s.CreateSnapshot(index, configuration, data))
	s.update(func(state, log *bolt.Bucket) {
		put(state, snapshotKey, snapshot)
		deleteEntries(log, func(other uint64) bool { return other <= index })
	})
	if index >= kv.Must(s.FirstIndex())+entriesKept {
		kv.Check(s.Compact(index - entriesKept))
	}
	return snapshot
}

func (s *storage) update(change func(state, log *bolt.Bucket)) {
	kv.Check(s.db.Update(func(tx *bolt.Tx) error {
		change(kv.Must(tx.CreateBucketIfNotExists(stateBucket)), kv.Must(tx.CreateBucketIfNotExists(logBucket)))
		return nil
	}))
}

func put(bucket *bolt.Bucket, key []byte, value proto.Message) {
	kv.Check(bucket.Put(key, kv.Must(proto.Marshal(value))))
}

func deleteEntries(log *bolt.Bucket, matches func(index uint64) bool) {
	var keys [][]byte
	kv.Check(log.ForEach(func(key, _ []byte) error {
		if matches(binary.BigEndian.Uint64(key)) {
			keys = append(keys, key)
		}
		return nil
	}))
	for _, key := range keys {
		kv.Check(log.Delete(key))
	}
}
