import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { SHORT_OF_CPU } from '../../support/mock-executor.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { threshold, times } from '../../support/thresholds.ts'

const { record: RUN } = sampleRun({ agents: 2, durationS: 2 })

describe('measured sides', () => {
  const revision = (checkout: string) => ({ name: checkout, commit: null, checkout, subject: '' })
  const block = (changes = {}) => ({
    block: 1,
    first: 'base',
    base: RUN,
    candidate: RUN,
    problems: [],
    ...changes,
  })
  const LOST = block({ candidate: undefined, problems: ['block 1, candidate: ended'] })
  const sides = (blocks: object[], more = {}) =>
    measuredSides({
      id: 'x',
      folder: '',
      seed: 1,
      planned: 10,
      base: revision('a'),
      candidate: revision('b'),
      blocks,
      invalidRuns: { cpuShortage: 0, notConverged: 0 },
      ...more,
    } as never)

  threshold(
    'lack runs if lost blocks leave fewer than six',
    (complete) => sides([...times(complete, () => block()), LOST]).shortfall !== undefined,
    { 5: true, 6: false },
  )

  test('do not lack runs because of invalid ones that were repeated', () => {
    assert.equal(
      sides([block()], { invalidRuns: { cpuShortage: 1, notConverged: 0 } }).shortfall,
      undefined,
    )
  })

  test('count only complete blocks as planned once the measurement has stopped', () => {
    assert.equal(sides([block(), LOST], { stopped: 'budget' }).plannedBlocks, 1)
  })

  test('warn once per side that failed, of a shared CPU shortage, and of an early stop', () => {
    const short = { ...RUN, ...SHORT_OF_CPU }
    const blocks = [
      LOST,
      LOST,
      block({ problems: ['block 3, base: ended'] }),
      block({ base: short, candidate: short }),
    ]
    const { warnings, shortfall } = sides(blocks, { abandoned: 'why' })
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['run-failed', 'run-failed', 'shared-cpu-shortage', 'stopped-early'],
    )
    assert.match(
      warnings.map(({ message }) => message).join('\n'),
      /1 more.*\n.*base: ended\n.*1 of 2 blocks/,
    )
    assert.equal(shortfall, 'why')
    assert.deepEqual(sides([block()]).warnings, [])
  })

  test('explain an unmeasurable comparison by what its first block lacked', () => {
    const reason = (changes: object) =>
      sides([block(changes)], { stopped: 'unmeasurable' }).shortfall ?? ''
    const silent = { ...RUN, rtt: null }
    assert.match(reason({ base: { ...RUN, detection: [{}] } }), /not detected in time/)
    assert.match(reason({ base: silent }), /only the base/)
    assert.match(reason({ base: silent, candidate: silent }), /--primary/)
    assert.match(reason({}), /--primary/)
  })

  test('state whether they ran at once, in parallel, or with early stopping', () => {
    const facts = (more: object, one = block()) => sides([one], more).facts.slice(0, -2).join('; ')
    assert.equal(facts({}), '1 run of each side, interleaved, of 10 planned')
    assert.match(facts({ options: { isDuet: true } }), /side by side, of 10 planned$/)
    assert.match(facts({ sequential: { alpha: 0.02 } }), /interleaved$/)
    assert.match(facts({ sequential: { alpha: 0.02 }, stopped: 'budget' }), /budget was spent$/)
    assert.match(facts({}, block({ base: { ...RUN, parallel: { clusters: 2 } } })), /parallel/)
  })
})
