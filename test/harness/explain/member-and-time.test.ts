import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timeText } from '../../../analysis/explain/report/time-text.ts'
import { parseAt, resolveMember } from '../../../harness/explain/member-and-time.ts'
import { diagnosed, logged, SUSPECT } from '../../support/planted-observations.ts'

const AT_S = Date.UTC(2026, 0, 31, 23, 59, 15) / 1000
const diagnosis = diagnosed([
  logged(AT_S, 'ash', SUSPECT, 'elm'),
  logged(AT_S + 600, 'ash', { kind: 'identity', address: '192.0.2.4:8301' }, 'elm'),
])

test('--at reads what reports print, and other zones', () => {
  for (const text of [
    timeText(AT_S, diagnosis, 3),
    '23:59:15',
    '23:59:15 UTC',
    '01:59:15+02:00',
    '2026-02-01T01:59:15+0200',
  ]) {
    assert.equal(parseAt(text, diagnosis), AT_S, text)
  }
  const run = { ...diagnosis, clock: 'relative' } as const
  for (const atS of [-1.5, 0, 125.5]) assert.equal(parseAt(timeText(atS, run), run), atS)
  for (const text of ['5', '25:00:00', 'noon'])
    assert.throws(() => parseAt(text, diagnosis), { exitCode: 2 })
})

test('--member takes a name, an address or a host', () => {
  for (const name of ['elm', '192.0.2.4:8301', '192.0.2.4'])
    assert.equal(resolveMember(name, diagnosis), 'elm')
  assert.throws(() => resolveMember('oak', diagnosis), { exitCode: 2 })
})
