// Applies the features of features.ts.
package main

import (
	"bytes"
	"flag"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/serf/serf"
)

var dataDir = flag.String("data", "", "folder for the snapshot and the keyring file")

// Every member holds these keys at all times, so a change of the primary key among them cannot split the cluster.
var sharedKeys [][]byte

// Both delegates confirm what Serf does without them.
type delegates struct{}

func (delegates) NotifyMerge([]*serf.Member) error { return nil }

func (delegates) ReconnectTimeout(_ *serf.Member, timeout time.Duration) time.Duration {
	return timeout
}

// Spare keys have every valid length.
func spareKey(number int) []byte {
	return bytes.Repeat([]byte{byte(number)}, 16+number%3*8)
}

func applyFeatures(config *serf.Config) {
	setFields(config, features)
	config.Tags = map[string]string{"role": strings.Repeat("r", feature("tagBytes"))}
	config.CoalescePeriod = time.Duration(feature("coalesceMs")) * time.Millisecond
	config.UserCoalescePeriod = time.Duration(feature("userCoalesceMs")) * time.Millisecond
	config.QuiescentPeriod, config.UserQuiescentPeriod = config.CoalescePeriod/4, config.UserCoalescePeriod/4
	if features["snapshot"] == true {
		config.SnapshotPath = filepath.Join(*dataDir, "snapshot")
	}
	if features["delegates"] == true {
		setFields(config, event{"Merge": delegates{}, "ReconnectTimeoutOverride": delegates{}})
	}
	if primary := config.MemberlistConfig.SecretKey; len(primary) > 0 {
		sharedKeys = [][]byte{primary, bytes.Repeat([]byte{'s'}, 32)}
		keyring, err := memberlist.NewKeyring(sharedKeys, primary)
		check(err)
		for number := 0; number < feature("spareKeys"); number++ {
			check(keyring.AddKey(spareKey(number)))
		}
		config.MemberlistConfig.Keyring = keyring
		if features["keyringFile"] == true {
			config.KeyringFile = filepath.Join(*dataDir, "keyring")
		}
	}
}
