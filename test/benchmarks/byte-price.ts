/**
 * What an allocated byte costs the garbage collectors of Go and V8. Go's figure is the runtime's own account of the
 * collector's CPU time, and V8's the time of its collections. Neither includes clearing the memory, so both are lower bounds.
 */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { GCProfiler } from 'node:v8'
import { temporaryFolder } from '../support/temporary-folder.ts'

const TOTAL_BYTES = 200e6
/** About the live heap of a member among 1,000 peers. */
const LIVE_OBJECTS = 10_000
const GO_PROGRAM = `package main

import (
	"fmt"
	"os"
	"runtime/metrics"
	"strconv"
)

type node struct {
	next *node
	name string
	pad  [5]int
}

var live *node
var sink []byte

func main() {
	size, _ := strconv.Atoi(os.Args[1])
	for count := 0; count < ${LIVE_OBJECTS}; count++ {
		live = &node{next: live, name: strconv.Itoa(count)}
	}
	for count := 0; count < ${TOTAL_BYTES}/size; count++ {
		sink = make([]byte, size)
	}
	samples := []metrics.Sample{{Name: "/cpu/classes/gc/total:cpu-seconds"}}
	metrics.Read(samples)
	fmt.Print(samples[0].Value.Float64())
}`

await using folder = await temporaryFolder()
writeFileSync(join(folder.path, 'main.go'), GO_PROGRAM)
execFileSync('go', ['build', '-o', 'price', 'main.go'], { cwd: folder.path })
const live = Array.from({ length: LIVE_OBJECTS }, (_, index): unknown => ({ name: String(index) }))
for (const size of [64, 4096, 65_536]) {
  const env = { GOMAXPROCS: '1' }
  const goS = Number(execFileSync(join(folder.path, 'price'), [String(size)], { env }))
  const collections = new GCProfiler()
  collections.start()
  for (let count = 0; count < TOTAL_BYTES / size; count++) live[0] = new Array(size / 8)
  const v8S = collections.stop().statistics.reduce((total, { cost }) => total + cost / 1e6, 0)
  const [go, v8] = [goS, v8S].map((seconds) => ((1e9 * seconds) / TOTAL_BYTES).toFixed(3))
  console.log(`objects of ${size} B: Go ${go} ns a byte, V8 ${v8} ns a byte`)
}
