import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { parseSchedule } from '../../../../analysis/check/random/schedule.ts'
import { callsOf, withCallNames, withListedCalls } from '../../../../harness/check/random/calls.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'

const STEP = stepOf('calls', { members: [1, 3], amount: 3, calls: [4, 16], seed: 9 })

test('a stored step makes the calls that it made when it was stored', () => {
  assert.deepEqual(callsOf(STEP), [
    { member: 3, seed: 2552901380 },
    { member: 1, seed: 1852985616 },
    { member: 3, seed: 648018948 },
  ])
})

test('a listed step makes the same calls, and is named by the adapter', () => {
  const listed = withListedCalls(scheduleOf([STEP]))
  assert.ok(parseSchedule(JSON.stringify(listed)).ok)
  assert.deepEqual(callsOf(listed.steps[0]), callsOf(STEP))
  const namesBy = (names) => withCallNames(listed, names).steps[0].names?.toSorted()
  const used = [...new Set(callsOf(STEP).map(({ seed }) => (seed % 256 === 4 ? 'e' : 'b')))]
  assert.deepEqual([namesBy([...'abcde']), namesBy(undefined)], [used.sort(), undefined])
})

test('the Go members have a name for each of their calls', () => {
  for (const name of ['memberlist', 'serf', 'dskit']) {
    const folder = new URL(`../../../../harness/subjects/${name}/`, import.meta.url)
    const read = (file) => readFileSync(new URL(file, folder), 'utf8')
    const [, calls] = /\[\]call\{([^}]+)\}/.exec(read('exercise.go'))
    const [, names] = /callNames: \[([^\]]+)\]/.exec(read(`${name}.ts`))
    assert.equal(
      names.match(/'[^']+'/g).length,
      calls.match(/\b[au]\.(?!withPeer)\w+/g).length,
      name,
    )
  }
})
