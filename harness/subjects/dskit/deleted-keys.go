// The side call of `compare --cost`: a key's whole life, as in a store with a key for each tenant.
package main

import (
	"context"
	"fmt"
	"time"

	gossip "github.com/grafana/dskit/kv/memberlist"
)

const deletedPrefix = "deleted/"

// dskit purges a deleted key after once or twice this time. By default, that would be after the run.
const tombstoneLifetime = 500 * time.Millisecond

// `use` writes a new key, deletes it, and receives its tombstone back as from a peer. `awaitPurge` keeps tombstones out of
// the readings of memory. It gives up on a commit that never purges them.
func deletedKeys(ctx context.Context, kv *gossip.KV) (use, awaitPurge func()) {
	var count int
	var deletedAt time.Time
	use = func() {
		count++
		key, value := fmt.Sprint(deletedPrefix, count), successor(nil, []byte("short-lived"))
		check(kv.CAS(ctx, key, registerCodec{}, func(any) (any, bool, error) { return value, true, nil }))
		deletedAt = time.Now()
		check(kv.Delete(key))
		encoded, err := registerCodec{}.Encode(value)
		check(err)
		tombstone := gossip.KeyValuePair{Key: key, Value: encoded, Codec: registerCodec{}.CodecID(), Deleted: true, UpdateTimeMillis: deletedAt.UnixMilli()}
		message, err := tombstone.Marshal()
		check(err)
		kv.NotifyMsg(message)
	}
	awaitPurge = func() {
		for time.Since(deletedAt) < 4*tombstoneLifetime && len(kv.List(deletedPrefix)) > 0 {
			time.Sleep(pollInterval)
		}
	}
	return use, awaitPurge
}
