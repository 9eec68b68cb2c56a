// Random calls to dskit's kv.Client. A damaged packet can carry any content, so only local results are checked.
package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	gossip "github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
)

// A key's name holds the second in which it is written, and every member deletes the keys of earlier seconds.
const keysPrefix, keyLifetimeS = "exercise/", 2

type user struct {
	kv               *gossip.KV
	registers, rings *gossip.Client
	statusPage       http.Handler
}

func startUser(kv *gossip.KV, rings *gossip.Client, statusPage http.Handler) []call {
	registers, err := gossip.NewClient(kv, registerCodec{})
	check(err)
	u := user{kv, registers, rings, statusPage}
	go u.deleteExpired()
	calls := []call{u.write, u.contend, u.decline, u.remove, u.watchKey, u.watchPrefix, u.changeRing, u.viewStatus}
	// A call beyond its share is dropped. If it waited, a burst would go on creating keys long after its end.
	for index, next := range calls {
		inFlight := make(chan bool, callsInFlightMax/len(calls)-1)
		calls[index] = func(random *rand.Rand) {
			select {
			case inFlight <- true:
				next(random)
				<-inFlight
			default:
			}
		}
	}
	return calls
}

func prefixAt(second int64) string { return fmt.Sprint(keysPrefix, second, "/") }

// A few keys are contended, and most are used once.
func liveKey(random *rand.Rand) string {
	keysPerSecond := []int{8, 4096, 4096}[random.Intn(3)]
	return fmt.Sprint(prefixAt(time.Now().Unix()), random.Intn(keysPerSecond))
}

func isLive(key string) bool {
	for age := range int64(keyLifetimeS) {
		if strings.HasPrefix(key, prefixAt(time.Now().Unix()-age)) {
			return true
		}
	}
	return false
}

func (u user) deleteExpired() {
	for range time.Tick(500 * time.Millisecond) {
		keys, _ := u.registers.List(context.Background(), keysPrefix)
		for _, key := range keys {
			if !isLive(key) {
				u.registers.Delete(context.Background(), key)
			}
		}
	}
}

// Any call may fail once the store is stopping.
func (u user) expect(holds bool, message string) {
	if !holds && u.kv.State() == services.Running {
		violation("%s", message)
	}
}

func (u user) write(random *rand.Rand) { u.writeKey(random, liveKey(random)) }

func (u user) writeKey(random *rand.Rand, key string) {
	size := []int{1, 100, 4000}[random.Intn(3)]
	if random.Intn(50) == 0 {
		size = 200_000
	}
	payload := make([]byte, random.Intn(size))
	random.Read(payload)
	u.registers.CAS(context.Background(), key, func(current any) (any, bool, error) {
		return successor(current, payload), true, nil
	})
}

// Writes a key that no other member writes or deletes while it is live, several times at once.
func (u user) contend(*rand.Rand) {
	ctx, prefix := context.Background(), prefixAt(time.Now().Unix())+"own/"
	key := prefix + *name
	var writers sync.WaitGroup
	var replaced sync.Map
	for range 3 {
		writers.Add(1)
		go func() {
			defer writers.Done()
			var old, written *register
			if u.registers.CAS(ctx, key, func(current any) (any, bool, error) {
				old, _ = current.(*register)
				written = successor(current, nil)
				return written.Clone(), true, nil
			}) != nil {
				return
			}
			if old != nil {
				_, wasReplaced := replaced.LoadOrStore(old.writtenNs, true)
				u.expect(!wasReplaced || !isLive(key), "two concurrent CAS calls replaced the same value")
			}
			value, _ := u.registers.Get(ctx, key)
			read, _ := value.(*register)
			u.expect(read != nil && read.writtenNs >= written.writtenNs || !isLive(key), "Get lacks the value that CAS has written")
			keys, _ := u.registers.List(ctx, prefix)
			u.expect(slices.Contains(keys, key) || !isLive(key), "List lacks the key that CAS has written")
			for _, listed := range keys {
				u.expect(strings.HasPrefix(listed, prefix), "List returned a key without the prefix")
			}
		}()
	}
	writers.Wait()
}

// Calls that must leave a key absent.
func (u user) decline(*rand.Rand) {
	ctx, key, attempts := context.Background(), "never-written", 0
	err := u.registers.CAS(ctx, key, func(any) (any, bool, error) { return nil, false, nil })
	u.expect(err == nil, "CAS failed although its callback kept the value")
	err = u.registers.CAS(ctx, key, func(any) (any, bool, error) {
		attempts++
		return &register{}, attempts < 2, errors.New("declined")
	})
	u.expect(err != nil && attempts == 2, "CAS did not follow its callback's error and wish to retry")
	u.expect(u.registers.Delete(ctx, key) == nil, "Delete failed for an absent key")
	value, err := u.registers.Get(ctx, key)
	u.expect(value == nil && err == nil, "Get returned a value or an error for an absent key")
}

// A run may use no other call, so a delete and a watch write their own keys.
func (u user) remove(random *rand.Rand) {
	key := liveKey(random)
	u.writeKey(random, key)
	time.Sleep(time.Duration(random.Intn(200)) * time.Millisecond)
	u.expect(u.registers.Delete(context.Background(), key) == nil, "Delete failed")
}

// A watch ends when its context does, or after a few notifications. Its callback may be slow.
func (u user) watch(random *rand.Rand, start func(ctx context.Context, wantsMore func() bool)) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(random.Intn(3000))*time.Millisecond)
	defer cancel()
	left, delay := 1+random.Intn(64), time.Duration(random.Intn(2)*random.Intn(300))*time.Millisecond
	start(ctx, func() bool {
		u.expect(left > 0, "a watch went on after its callback had returned false")
		select {
		case <-time.After(delay):
		case <-ctx.Done():
		}
		left--
		return left > 0
	})
}

// The write follows once the watch has begun.
func (u user) writeSoon(random *rand.Rand) string {
	key, own := liveKey(random), rand.New(rand.NewSource(random.Int63()))
	time.AfterFunc(10*time.Millisecond, func() { u.writeKey(own, key) })
	return key
}

func (u user) watchKey(random *rand.Rand) {
	u.watch(random, func(ctx context.Context, wantsMore func() bool) {
		u.registers.WatchKey(ctx, u.writeSoon(random), func(any) bool { return wantsMore() })
	})
}

func (u user) watchPrefix(random *rand.Rand) {
	u.writeSoon(random)
	u.watch(random, func(ctx context.Context, wantsMore func() bool) {
		u.registers.WatchPrefix(ctx, keysPrefix, func(key string, value any) bool {
			u.expect(strings.HasPrefix(key, keysPrefix), "WatchPrefix notified a key without the prefix")
			u.expect(value != nil, "WatchPrefix notified a deletion")
			return wantsMore()
		})
	})
}

// Instances come and go in a second ring, whose entries leave tombstones.
func (u user) changeRing(random *rand.Rand) {
	id := fmt.Sprint("instance-", random.Intn(8))
	u.rings.CAS(context.Background(), "exercise-ring", func(current any) (any, bool, error) {
		instances := ring.GetOrCreateRingDesc(current)
		instances.RemoveIngester(id)
		if random.Intn(3) > 0 {
			if instances.Ingesters == nil {
				instances.Ingesters = map[string]ring.InstanceDesc{}
			}
			instances.Ingesters[id] = ring.InstanceDesc{Addr: id, Timestamp: time.Now().Unix(), Tokens: []uint32{uint32(random.Intn(32))}}
		}
		return instances, false, nil
	})
}

func (u user) viewStatus(random *rand.Rand) {
	key := liveKey(random)
	queries := []string{"viewKey=" + ringKey, "format=json&viewKey=" + key, "downloadKey=" + key, fmt.Sprint("viewMsg=", random.Intn(500)), "deleteMessages=true"}
	u.statusPage.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/?"+queries[random.Intn(len(queries))], nil))
}
