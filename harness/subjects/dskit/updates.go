// Application updates in dskit's key-value store. Each member overwrites its own key, and watches all of them.
package main

import (
	"context"
	"encoding/binary"
	"errors"
	"strings"
	"time"

	gossip "github.com/grafana/dskit/kv/memberlist"
	"github.com/prometheus/client_golang/prometheus"
)

const updatesPrefix = "updates/"

// Implements gossip.Mergeable: the later write wins.
type register struct {
	writtenNs uint64
	payload   []byte
}

func (r *register) Merge(other gossip.Mergeable, _ bool) (gossip.Mergeable, error) {
	if newer, isRegister := other.(*register); isRegister && newer.writtenNs > r.writtenNs {
		*r = *newer
		return newer, nil
	}
	return nil, nil
}

func (*register) MergeContent() []string                { return []string{"payload"} }
func (*register) RemoveTombstones(time.Time) (int, int) { return 0, 0 }
func (r *register) Clone() gossip.Mergeable             { return &register{r.writtenNs, r.payload} }

// The value that replaces `current`, even if that is dated in the future.
func successor(current any, payload []byte) *register {
	next := &register{uint64(time.Now().UnixNano()), payload}
	if r, isRegister := current.(*register); isRegister {
		next.writtenNs = max(next.writtenNs, r.writtenNs+1)
	}
	return next
}

type registerCodec struct{}

func (registerCodec) CodecID() string { return "update" }

func (registerCodec) Encode(value any) ([]byte, error) {
	r := value.(*register)
	return append(binary.BigEndian.AppendUint64(nil, r.writtenNs), r.payload...), nil
}

func (registerCodec) Decode(data []byte) (any, error) {
	if len(data) < 8 {
		return nil, errors.New("truncated update")
	}
	return &register{binary.BigEndian.Uint64(data), append([]byte(nil), data[8:]...)}, nil
}

func startUpdates(ctx context.Context, kv *gossip.KV, metrics prometheus.Gatherer) publisher {
	// Two notifications for a key may both read its latest value.
	reportedNs := map[string]uint64{}
	go kv.WatchPrefix(ctx, updatesPrefix, registerCodec{}, func(key string, value any) bool {
		if r, isRegister := value.(*register); isRegister && r.writtenNs > reportedNs[key] && key != updatesPrefix+*name {
			reportedNs[key] = r.writtenNs
			reportUpdate(r.payload)
		}
		return true
	})
	publish := func(payload []byte) error {
		return kv.CAS(ctx, updatesPrefix+*name, registerCodec{}, func(current any) (any, bool, error) {
			return successor(current, payload), true, nil
		})
	}
	// dskit exposes the length of its two queues only as a metric.
	queued := func() (count int) {
		families, _ := metrics.Gather()
		for _, family := range families {
			if strings.HasSuffix(family.GetName(), "messages_in_broadcast_queue") {
				for _, queue := range family.Metric {
					count += int(queue.GetGauge().GetValue())
				}
			}
		}
		return count
	}
	return publisher{publish, queued}
}
