import assert from 'node:assert/strict'
import { test } from 'node:test'
import { foldedStacks } from '../../../../analysis/profiles/readers/folded.ts'
import {
  isGoroutineText,
  parseGoroutineText,
} from '../../../../analysis/profiles/readers/goroutine-text.ts'

const FULL = `goroutine 10 gp=0xc000002380 m=nil [chan receive, 2 minutes]:
runtime.gopark(0x0?, {0x1, 0x2})
\t/usr/local/go/src/runtime/proc.go:435 +0xce fp=0xc00005 sp=0xc00004 pc=0x46e
main.(*Node).awaitAck(...)
\tmember/main.go:39
created by main.start in goroutine 1
\tmember/main.go:12 +0x20

goroutine 13 [IO wait]:
main.listen(0xc000010000)
\tmain.go:33 +0x4c`
const COUNTED = `goroutine profile: total 3
3 @ 0x43 0x44
#\t0x4a1b2c\tmain.listen+0x2c\t/src/main.go:12`
const TIME = '2026-03-03T10:15:00.123456789Z'

const ENVELOPES: Readonly<Record<string, (line: string) => string>> = {
  journal: (line) => `Mar 03 10:15:00 host-a member[812]: ${line.replace('\t', '        ')}`,
  'a shared journal': (line) =>
    `Mar 03 10:15:00 a member[812]: ${line}\nMar 03 10:15:00 a cron[9]: ran (job)`,
  rsyslog: (line) => `${TIME} host-a member[812]: ${line.replaceAll('\t', '#011')}`,
  timestamps: (line) => `${TIME} ${line}`,
  CRI: (line) => `${TIME} stderr F ${line}`,
  Compose: (line) => `member-1  | ${line}`,
  kubectl: (line) => `[pod/member-0/member] ${line}`,
  Docker: (line) => JSON.stringify({ log: `${line}\n`, stream: 'stderr', time: TIME }),
}

for (const [name, wrap] of Object.entries(ENVELOPES)) {
  test(`a dump in the format of ${name} reads like the plain one`, () => {
    for (const dump of [FULL, COUNTED]) {
      const saved = dump.split('\n').map(wrap).join('\n')
      const stacks = foldedStacks(parseGoroutineText(saved, ''))
      assert.ok(isGoroutineText(saved))
      assert.match(stacks, /main\.listen/)
      assert.equal(stacks, foldedStacks(parseGoroutineText(dump, '')))
    }
    assert.ok(!isGoroutineText(wrap('started goroutine 3 for probes')))
  })
}
