import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfCommits } from '../../../analysis/metrics/commit-settings.ts'

const BASE = { defaults: { '--suspicion': '2s', '--relays': '2' }, unbuilt: {} }
const SLOWER = { ...BASE, defaults: { ...BASE.defaults, '--suspicion': '6s' } }
const codes = (...args: Parameters<typeof findingsOfCommits>): string[] =>
  findingsOfCommits(...args).map(({ code }) => code)

test('a changed default is named, unless the runs exercise it as the commit has it', () => {
  assert.match(findingsOfCommits(BASE, SLOWER)[0]?.message ?? '', /--suspicion from 2s to 6s$/)
  const underFaults = (overridden: string[]) =>
    codes(BASE, { ...SLOWER, overridden }, { exercisesDefaults: true })
  assert.deepEqual(underFaults(['--relays']), [])
  assert.deepEqual(underFaults(['--suspicion']), ['default-changed'])
})

test('a build setting that only one commit has is named', () => {
  assert.deepEqual(codes(BASE, { ...BASE, unbuilt: { 'go.work': 'a' } }), ['change-not-built'])
})

test('equal or unknown settings give no finding', () => {
  for (const other of [BASE, {}, undefined]) assert.deepEqual(codes(BASE, other), [])
})
