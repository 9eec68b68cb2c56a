import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseGoroutineText } from '../../../../analysis/profiles/readers/goroutine-text.ts'
import { blockedSentences } from '../../../../analysis/profiles/report/blocked-goroutines.ts'
import { headlineOf } from '../../../../analysis/profiles/report/profile-headline.ts'
import { mergeThreadPools } from '../../../../analysis/stacks/merge-profiles.ts'

const goroutine = (state: string, ...calls: string[]): string =>
  [`goroutine 7 [${state}]:`, ...calls.map((call) => `${call}(0x1)\n\t/src/a.go:3 +0x1`)].join('\n')
const HEALTHY = [
  goroutine('select, 90 minutes', 'main.main'),
  goroutine('IO wait, 90 minutes', 'internal/poll.runtime_pollWait', 'main.listen'),
  goroutine('chan receive', 'main.tick'),
  goroutine('finalizer wait, 90 minutes', 'runtime.runfinq'),
  goroutine('running', 'main.dump'),
]
const view = (...more: string[]) =>
  viewOf(mergeThreadPools(parseGoroutineText([...HEALTHY, ...more].join('\n\n'), '')))

test('a hang opens with the goroutines that wait for a lock, and their minutes', () => {
  const hung = view(
    goroutine('sync.Mutex.Lock, 4 minutes', 'sync.(*Mutex).Lock', 'main.get', 'main.notify'),
    goroutine(
      'semacquire, 7 minutes',
      'sync.runtime_SemacquireMutex',
      'sync.(*Mutex).Lock',
      'main.put',
    ),
  )
  const [first, ...others] = headlineOf(hung)
  assert.match(first, /^2 of 7 .* 4 to 7 minutes .*mutex.*main\.put.*main\.get.*main\.notify/)
  assert.deepEqual(others, [])
})

test('a leak opens with its place', () => {
  const leaked = [0, 2, 30].map((minutes) =>
    goroutine(`chan receive${minutes ? `, ${minutes} minutes` : ''}`, 'main.await'),
  )
  const leaking = view(...leaked)
  assert.deepEqual(leaking.goroutineWaits?.[0], {
    reason: 'receive',
    count: 3,
    minutesMin: 0,
    minutesMax: 30,
    calls: ['main.await'],
  })
  assert.match(headlineOf(leaking)[0], /^3 of 8 .*30 minutes.*main\.await/)
})

test('the loops of a healthy program are not called blocked', () => {
  assert.deepEqual(blockedSentences(view()), [])
})
