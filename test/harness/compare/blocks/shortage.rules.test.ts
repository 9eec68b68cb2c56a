import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCpuDelay } from '../../../../analysis/metrics/cpu-shortage.ts'
import { Shortages } from '../../../../harness/compare/blocks/shortage.ts'

const short = (source: string, more = {}) => ({
  cpuDelay: {
    ...judgeCpuDelay([{ source, peakS: 2, typicalS: null }] as never, { peakS: 1, typicalS: 1 }),
    ...more,
  },
})
const OWN_LOAD = short('members', { isOwnLoad: true })
const UNSHIELDED = { ...short('members'), warnings: [{ code: 'realtime-lost' }] }
const BOTH_UNSHIELDED = { base: UNSHIELDED, candidate: UNSHIELDED }
const POOLED = { ...short('members'), parallel: { clusters: 4 } }

// Each step holds the attempts of one block that ran at the same time.
for (const [name, steps, isAccepted] of [
  ['alone', [{ candidate: short('members') }], false],
  ['beside a sound base', [{ base: {}, candidate: short('members') }], false],
  ['beside a short base', [{ base: short('members'), candidate: short('members') }], true],
  ['after a short base', [{ base: short('members') }, { candidate: short('members') }], true],
  ['from the machine, in a duet', [{ base: {}, candidate: short('steal') }], true],
  ['from the machine, in a serial run', [{ base: {} }, { candidate: short('steal') }], false],
  ['from its own load, once', [{ candidate: OWN_LOAD }], false],
  ['from its own load, twice', [{ candidate: OWN_LOAD }, { candidate: OWN_LOAD }], true],
  [
    'from other load, twice',
    [{ candidate: short('members') }, { candidate: short('members') }],
    false,
  ],
  ['after losing its priority, once', [BOTH_UNSHIELDED], false],
  ['after losing its priority, twice', [BOTH_UNSHIELDED, BOTH_UNSHIELDED], true],
  ['in a pool, once', [{ base: POOLED }, { candidate: POOLED }], false],
  ['in a pool, twice', [{ base: POOLED }, { candidate: POOLED }, { candidate: POOLED }], true],
] as const) {
  test(`a candidate that is short of CPU ${name} is ${isAccepted ? 'accepted' : 'repeated'}`, () => {
    const shortages = new Shortages({ blocks: [] })
    for (const [at, step] of steps.entries()) {
      const attempts = Object.entries(step).map(([arm, record]) => ({
        trial: { name: arm, arm },
        record: { warnings: [], ...record, id: `${arm}-${at}` },
      }))
      shortages.take(attempts as never)
    }
    assert.equal(shortages.accepts({ id: `candidate-${steps.length - 1}` } as never), isAccepted)
  })
}

test('the runs that a stored block accepted stay accepted', () => {
  const blocks = [
    { base: 'a', candidate: 'b', isShortOfCpu: true },
    { base: 'c', candidate: 'd' },
  ]
  const shortages = new Shortages({ blocks } as never)
  assert.deepEqual(
    [...'abcd'].filter((id) => shortages.accepts({ id } as never)),
    ['a', 'b'],
  )
})
