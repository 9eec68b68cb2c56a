// Application updates as memberlist broadcasts, in the member program and in the simulator. memberlist does not pass
// user messages on, so each member queues an update once, on first receipt. State sync does not repair a miss.
package main

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/memberlist"
)

// A member remembers between one and two times this many ids.
const idsPerGeneration = 1 << 17

type broadcast []byte

func (broadcast) Invalidates(memberlist.Broadcast) bool { return false }
func (b broadcast) Message() []byte                     { return b }
func (broadcast) Finished()                             {}

// Spares the queue a search for broadcasts that this one invalidates.
func (broadcast) UniqueBroadcast() {}

// Implements memberlist.Delegate.
type broadcaster struct {
	memberlist.TransmitLimitedQueue
	deliver func(payload []byte)
	// If set, it decides whether an update is queued.
	hasRoom func(payload []byte) bool
	// Equals NumMembers, which would scan the member list for every packet.
	members       int32
	idsLock       sync.Mutex
	ids, olderIDs map[[updateIDBytes]byte]bool
}

func newBroadcaster(config *memberlist.Config, deliver func(payload []byte)) *broadcaster {
	b := &broadcaster{deliver: deliver}
	b.RetransmitMult = config.RetransmitMult
	b.NumNodes = func() int { return int(atomic.LoadInt32(&b.members)) }
	config.Delegate = b
	return b
}

func (b *broadcaster) countMember(change int32) { atomic.AddInt32(&b.members, change) }

func (b *broadcaster) publish(payload []byte) error {
	if b.isNew(payload) {
		b.enqueue(payload)
	}
	return nil
}

func (b *broadcaster) NotifyMsg(payload []byte) {
	if b.isNew(payload) {
		b.deliver(payload)
		// memberlist may reuse the buffer.
		b.enqueue(append([]byte(nil), payload...))
	}
}

func (b *broadcaster) enqueue(payload []byte) {
	if b.hasRoom == nil || b.hasRoom(payload) {
		b.QueueBroadcast(broadcast(payload))
	}
}

func (b *broadcaster) isNew(payload []byte) bool {
	var id [updateIDBytes]byte
	copy(id[:], payload)
	b.idsLock.Lock()
	defer b.idsLock.Unlock()
	if b.ids[id] || b.olderIDs[id] {
		return false
	}
	if b.ids == nil || len(b.ids) == idsPerGeneration {
		b.olderIDs, b.ids = b.ids, map[[updateIDBytes]byte]bool{}
	}
	b.ids[id] = true
	return true
}

func (*broadcaster) NodeMeta(int) []byte           { return nil }
func (*broadcaster) LocalState(bool) []byte        { return nil }
func (*broadcaster) MergeRemoteState([]byte, bool) {}
