package raft_test

import (
	"slices"
	"testing"
	"time"
)

// twoSnapshots lets a follower begin a snapshot, and then install a newer one from the leader. It returns the follower's
// last index after the installation, and after its own snapshot is complete.
func twoSnapshots(t *testing.T, isSlow bool) (installed, last uint64) {
	c := start(t, 2)
	leader := c.leader(nil)
	follower := c.members[(slices.Index(c.members, leader)+1)%len(c.members)]
	c.check(leader.propose(10).Error())
	c.await(func() bool { return follower.applied.Load() == 10 })
	c.cutOff(follower)
	if isSlow {
		follower.disk.Lock()
	}
	own := follower.Raft.Snapshot()
	time.Sleep(200 * time.Millisecond)
	c.check(leader.propose(10).Error())
	c.check(leader.Raft.Snapshot().Error())
	c.connectAll()
	c.await(func() bool { return follower.LastIndex() == leader.LastIndex() })
	// Otherwise the leader would send its snapshot again.
	c.cutOff(follower)
	installed = follower.LastIndex()
	if isSlow {
		follower.disk.Unlock()
	}
	c.check(own.Error())
	t.Logf("the follower's last index was %d and is %d; it has applied %d", installed, follower.LastIndex(), follower.AppliedIndex())
	return installed, follower.LastIndex()
}

func TestLastIndexGoesBackAfterASlowSnapshot(t *testing.T) {
	if installed, last := twoSnapshots(t, true); last >= installed {
		t.Error("the index stays")
	}
}

// The control.
func TestLastIndexStaysAfterAQuickSnapshot(t *testing.T) {
	if installed, last := twoSnapshots(t, false); last != installed {
		t.Error("the index changes")
	}
}
