import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  METHOD_VERSION,
  methodsOf,
  methodWarnings,
  rttSourceConflict,
} from '../../../analysis/metrics/measurement-methods.ts'

const RECORD = {
  world: 'local',
  environment: { swimbench: '0.5.0' },
  rtt: {},
  bareRtt: {},
  witnessed: null,
  cpu: { perAgent: 1 },
  probes: { ackedIndirect: 0 },
  implementation: { name: 'swimbench', transport: 'dgram' },
}
const methods = (measuredUnder: object, changes = {}) =>
  methodsOf({ ...RECORD, measuredUnder, ...changes } as never)
const OTHER = { implementation: { name: 'serf' } }

for (const [group, measuredUnder, changes, method] of [
  ['rtt', {}, {}, /^send call to receive call$/],
  ['rtt', {}, { world: 'simulated' }, /^simulated$/],
  ['rtt', {}, { witnessed: {} }, /^send call/],
  ['rtt', {}, { implementation: { name: 'swimbench', transport: 'ffi' } }, /cache-warming/],
  ['rtt', {}, OTHER, /reported by the member/],
  ['rtt', {}, { ...OTHER, witnessed: {} }, /packet timestamps/],
  ['rtt', { rttMethod: 'own' }, { ...OTHER, witnessed: {} }, /^own$/],
  ['rtt', { methodVersion: 1 }, {}, /call$/],
  ['rtt', { methodVersion: 1 }, { probes: { ackedIndirect: 1 } }, /indirect acks$/],
  ['rtt', {}, { probes: { ackedIndirect: 1 } }, /call$/],
  ['baseline', { methodVersion: 1 }, {}, /9-byte/],
  ['baseline', {}, {}, /15-byte/],
  ['resources', {}, {}, /^main process only$/],
  ['resources', { spans: true }, {}, /deferred/],
  ['resources', { methodVersion: 3 }, {}, /process tree/],
] as const) {
  test(`the ${group} method of ${JSON.stringify({ ...measuredUnder, ...changes })} matches ${method}`, () => {
    assert.match(methods(measuredUnder, changes)[group] ?? '', method)
  })
}

test('inferred RTTs changed their method in 0.6.0, which stored the version of 0.5.0', () => {
  const againstVersion4 = (swimbench: string, rttSource: string) => {
    const runs = [
      methods({ methodVersion: 3, rttSource }, { environment: { swimbench } }),
      methods({ methodVersion: 4, rttSource }, { environment: { swimbench: '0.7.0' } }),
    ].map((methods) => ({ methods }))
    assert.equal(rttSourceConflict(runs), undefined)
    return methodWarnings([{ label: 'both', runs }]).map(({ code }) => code)
  }
  assert.deepEqual(againstVersion4('0.1.0', 'inferred'), ['different-method-rtt'])
  assert.deepEqual(againstVersion4('0.5.0', 'inferred'), ['different-method-rtt'])
  assert.deepEqual(againstVersion4('0.5.0', 'decoder'), [])
  assert.deepEqual(againstVersion4('0.6.0', 'inferred'), [])
})

test('inferred RTTs of 0.9.0 have the source of newer ones, but another method', () => {
  for (const [rttSource, warningCount] of [
    ['inferred', 1],
    ['decoder', 0],
  ]) {
    const runs = [4, METHOD_VERSION].map((methodVersion) => ({
      methods: methods({ methodVersion, rttSource }),
    }))
    assert.equal(rttSourceConflict(runs), undefined)
    assert.equal(methodWarnings([{ label: 'both', runs }]).length, warningCount)
  }
})

test('what was not measured has no method', () => {
  assert.deepEqual(methods({}, { rtt: null, bareRtt: null, cpu: { perAgent: null } }), {})
})

test('a warning names the first side with each method, and counts the others', () => {
  const sides = [...'xxy'].map((rtt, at) => ({ label: `side ${at}`, runs: [{ methods: { rtt } }] }))
  assert.match(methodWarnings(sides)[0].message, /\(side 0 and 1 more: x; side 2: y\)/)
})
