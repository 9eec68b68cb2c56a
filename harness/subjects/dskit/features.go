// Applies the features of features.ts.
package main

import (
	"flag"
	"fmt"
	"reflect"
	"time"

	gossip "github.com/grafana/dskit/kv/memberlist"
)

var index = flag.Int("index", 0, "the member's number, which decides its zone and role")

func applyFeatures(config *gossip.KVConfig) {
	for name, value := range features {
		setFlag(name, value)
	}
	if zones := feature("zones"); zones > 0 {
		setFlag("zone-aware-routing.enabled", true)
		setFlag("zone-aware-routing.instance-availability-zone", zoneName(*index%zones))
		// The first member of a zone is a bridge, and so is every second one after it.
		setFlag("zone-aware-routing.role", []string{"bridge", "member"}[*index/zones%2])
	}
	// No flag shortens the probes, but newer commits have a field for their own tests.
	if interval := privateField[time.Duration](config, "probeInterval"); interval != nil {
		*interval = time.Duration(feature("probeIntervalMs")) * time.Millisecond
	}
}

func zoneName(number int) string {
	zone := []byte("zone-a")
	if first, isSet := features["firstZone"].(string); isSet && first != "" {
		zone = []byte(first)
	}
	zone[len(zone)-1] += byte(number)
	return string(zone)
}

// Ignores a flag that this commit lacks.
func setFlag(name string, value any) {
	for _, prefix := range []string{"memberlist.", ""} {
		if found := flag.Lookup(prefix + name); found != nil {
			text := fmt.Sprint(value)
			if _, isDuration := found.Value.(flag.Getter).Get().(time.Duration); isDuration {
				text += "ms"
			}
			check(found.Value.Set(text))
		}
	}
}

// Nil if the struct has no such field.
func privateField[T any](target any, name string) *T {
	field := reflect.ValueOf(target).Elem().FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}
