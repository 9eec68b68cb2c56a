// The application of `check --case random`, in the member program and in the simulator: delegates that check what
// memberlist gives them. Its calls are in exercise.go.
package main

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// Sealed data is this mark, a checksum and a body. No update begins with the mark, because updates are UTF-8.
const sealMark, sealBytes = 0xff, 5

type application struct {
	*broadcaster
	config                    *memberlist.Config
	list                      *memberlist.Memberlist
	inner                     memberlist.EventDelegate
	violation                 func(format string, values ...interface{})
	isLeaving, eventsInFlight int32
	spareKeys                 uint32
	meta                      atomic.Value
	roomBytes                 int
	keysLock                  sync.RWMutex
	peersLock                 sync.Mutex
	// Copies, because memberlist goes on changing the nodes that it hands out.
	peers map[string]memberlist.Node
}

// Creates the member. Outside the random case, the application adds nothing to `config` and has no calls.
func create(config *memberlist.Config, updates *broadcaster, violation func(string, ...interface{})) (*application, error) {
	a := &application{broadcaster: updates, config: config, inner: config.Events, violation: violation}
	if features != nil {
		a.peers, a.roomBytes = map[string]memberlist.Node{}, broadcastBytesMax(config)
		a.setMeta(nil, feature("metaBytes"))
		if !isCostRun {
			updates.hasRoom = a.hasRoom
		}
		config.Delegate, config.Events = a, a
		if features["delegates"] == true {
			config.Alive, config.Conflict, config.Merge, config.Ping = a, a, a, a
		}
		if len(config.SecretKey) > 0 {
			config.Keyring = newKeyring(config.SecretKey)
		}
	}
	if reportsAcks {
		config.Ping = &ackReporter{config.Ping}
	}
	var err error
	a.list, err = memberlist.Create(config)
	return a, err
}

func (a *application) leave(timeout time.Duration) error {
	atomic.StoreInt32(&a.isLeaving, 1)
	err := a.list.Leave(timeout)
	if features != nil && a.list.Leave(timeout) != nil {
		a.violation("a second Leave failed")
	}
	return err
}

// Limits the broadcast queue to what gossip to one peer sends in two seconds, so that a full queue means a leak.
func (a *application) hasRoom(payload []byte) bool {
	const drainTime, overheadBytes = 2 * time.Second, 3
	interval := a.config.GossipInterval
	if interval == 0 {
		interval = a.config.ProbeInterval
	}
	perPacket := (a.roomBytes + overheadBytes) / (len(payload) + overheadBytes)
	return a.NumQueued()*a.RetransmitMult < perPacket*(1+int(drainTime/interval))
}

// Data of this size that shows any change, and belongs to `owner`. It is empty if the size is too small for a seal.
func seal(random *rand.Rand, size int, owner string) []byte {
	if size < sealBytes {
		return nil
	}
	data := bytes.Repeat([]byte{sealMark}, size)
	// The rest compresses well.
	if random != nil {
		random.Read(data[sealBytes : sealBytes+random.Intn(size-sealBytes+1)])
	}
	binary.BigEndian.PutUint32(data[1:], checksum(data, owner))
	return data
}

func checksum(data []byte, owner string) uint32 {
	return crc32.Update(crc32.ChecksumIEEE([]byte(owner)), crc32.IEEETable, data[sealBytes:])
}

// Damage can change data that is not encrypted, so the check ignores the violations of runs with damage. Scripted peers
// seal nothing.
func (a *application) checkSeal(data []byte, owner, what string) {
	if len(data) == 0 || isCostRun {
		return
	}
	if len(data) < sealBytes || data[0] != sealMark || binary.BigEndian.Uint32(data[1:]) != checksum(data, owner) {
		a.violation("received %s that nobody sent in this form", what)
	}
}

// Metadata must leave room in a packet for the rest of an alive message.
func (a *application) setMeta(random *rand.Rand, size int) {
	const aliveMessageBytes = 100
	if room := a.roomBytes - aliveMessageBytes - len(a.config.Name); size > room {
		size = room
	}
	a.meta.Store(seal(random, size, a.config.Name))
}

func (a *application) NodeMeta(int) []byte    { return a.meta.Load().([]byte) }
func (a *application) AckPayload() []byte     { return seal(nil, 32, "ack") }
func (a *application) LocalState(bool) []byte { return seal(nil, feature("stateBytes"), "state") }

func (a *application) MergeRemoteState(state []byte, _ bool) {
	a.checkSeal(state, "state", "a user state")
}

func (a *application) NotifyMsg(message []byte) {
	if len(message) == 0 || message[0] == sealMark {
		a.checkSeal(message, "message", "a user message")
	} else {
		a.broadcaster.NotifyMsg(message)
	}
}

func (a *application) NotifyPingComplete(_ *memberlist.Node, _ time.Duration, payload []byte) {
	a.checkSeal(payload, "ack", "an ack payload")
}

func (a *application) NotifyAlive(node *memberlist.Node) error {
	a.checkSeal(node.Meta, node.Name, "metadata")
	return nil
}

func (a *application) NotifyMerge(nodes []*memberlist.Node) error {
	for _, node := range nodes {
		a.checkSeal(node.Meta, node.Name, "metadata")
	}
	return nil
}

func (a *application) NotifyConflict(existing, other *memberlist.Node) {
	if existing.Name != other.Name {
		a.violation("NotifyConflict was called for nodes with different names")
	}
}

func (a *application) NotifyJoin(node *memberlist.Node) {
	a.takeEvent("NotifyJoin", node, false, true, a.inner.NotifyJoin)
}

func (a *application) NotifyUpdate(node *memberlist.Node) {
	a.takeEvent("NotifyUpdate", node, true, true, a.inner.NotifyUpdate)
}

func (a *application) NotifyLeave(node *memberlist.Node) {
	a.takeEvent("NotifyLeave", node, true, false, a.inner.NotifyLeave)
}

func (a *application) takeEvent(method string, node *memberlist.Node, wasMember, isMember bool, pass func(*memberlist.Node)) {
	if atomic.AddInt32(&a.eventsInFlight, 1) > 1 {
		a.violation("the EventDelegate was called concurrently")
	}
	defer atomic.AddInt32(&a.eventsInFlight, -1)
	a.checkSeal(node.Meta, node.Name, "metadata")
	pass(node)
	a.peersLock.Lock()
	defer a.peersLock.Unlock()
	if _, isKnown := a.peers[node.Name]; isKnown != wasMember {
		a.violation("%s contradicts the earlier events about its node", method)
	}
	delete(a.peers, node.Name)
	if isMember {
		a.peers[node.Name] = *node
	}
}
