/** JUnit output has an element for each result, whatever members print. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inconclusive } from '../../../../analysis/check/judge.ts'
import { junitXml } from '../../../../analysis/check/report/junit.ts'
import { RESULTS } from '../../../../analysis/check/result.ts'
import { CASE_NAMES } from '../../../../analysis/conformance/guarantees.ts'
import { LIMITS } from '../../../support/case-script.ts'

const HOSTILE = '<b a="1">]]> & \u0000\u001b[31m \ud800 \uffff 🐟'
const XML_CHARACTERS = /^[\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]*$/u

const xml = junitXml({
  id: 'id',
  startedAt: '2026-01-02T03:04:05.678Z',
  durationS: 9,
  interrupted: false,
  implementation: { name: HOSTILE, version: null },
  command: HOSTILE,
  seed: 1,
  limits: LIMITS,
  cases: RESULTS.map((result, index) => ({
    ...inconclusive('exited', HOSTILE),
    name: CASE_NAMES[index],
    summary: '',
    result,
    runs: [{ result, reason: null, folder: null }],
    durationS: 1,
    timeline: HOSTILE,
    repeat: HOSTILE,
  })),
})

test('failed becomes failure, inconclusive error, and not-guaranteed and not-simulated skipped', () => {
  assert.equal(
    xml.match(/(?<=<)\w+/g)?.join(' '),
    'testsuites testsuite testcase testcase failure testcase skipped testcase error testcase skipped',
  )
  assert.match(xml, /tests="5" failures="1" errors="1" time="9.000" skipped="2"/)
})

test("members' output cannot make the XML invalid", () => {
  assert.match(xml, XML_CHARACTERS)
  assert.doesNotMatch(xml, /]]>|& |a="1"/)
  assert.ok(xml.includes('🐟'))
})
