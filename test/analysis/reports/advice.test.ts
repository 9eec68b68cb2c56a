import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { renderMarkdown, surveyDocument } from '../../../analysis/index.ts'
import { type AdvisedRuns, advisedRuns, WITHIN_S } from '../../support/advised-runs.ts'

const pointOf = (preset: string, runs: AdvisedRuns) => ({
  side: 'swimbench',
  settings: { preset },
  records: advisedRuns(runs),
  inOtherWords: {
    swimbench: [`swimbench run --preset ${preset}`],
    Serf: [`serf agent -profile=${preset}`],
  },
})
const slow = pointOf('wan', { runs: 4, late: 60, wrong: 0, hours: 24 })
const textOf = (...points: ReturnType<typeof pointOf>[]) =>
  renderMarkdown(
    surveyDocument({
      command: 'simulate',
      id: 'simulate-1',
      points,
      wish: { withinS: WITHIN_S, deathsPerDay: 1 },
    }),
  )

describe('the report of a search for settings', () => {
  test('names those that do, what each costs, and the command for other implementations', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 0, hours: 96 }))
    assert.match(text, /With preset lan, 95 % of crashes are fully detected within 5 s/)
    assert.match(text, /preset wan \| too slow \| 60\.0 %/)
    assert.match(text, /preset lan \| meets targets \| 0 % \| at most .* \| at most 0\.922 \|/)
    assert.match(text, /^swimbench run --preset lan$/m)
    assert.match(text, /swimbench simulate memberlist --advise/)
    assert.doesNotMatch(text, /serf agent|--preset wan/)
  })

  test('says what the time that was simulated cannot show, and how much can', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 0, hours: 24 }))
    assert.match(text, /more runs are needed to bound the false positive rate/)
    assert.match(text, /in 24h: .* 3\.69 per day/)
    assert.match(text, /--runs 74/)
  })

  test('says how to go on where one that was wrong now and then may be good', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 2, hours: 96 }))
    assert.match(text, /❌ .*\(2 tried\)/)
    assert.match(text, /swimbench simulate --resume simulate-1 --runs 80/)
  })

  test('tells settings apart by what differs', () => {
    const lan = pointOf('lan', { runs: 4, late: 60, wrong: 0, hours: 24 })
    const settings = { 'probe-interval': '500ms', suspicion: '1.5s', preset: 'lan' }
    const text = textOf(slow, { ...lan, settings })
    assert.match(text, /probe-interval 500ms \| 1\.5s \| too slow/)
  })

  test('advises nothing where nothing was shown to do', () => {
    const text = textOf(slow)
    assert.match(text, /❌ .*\(1 tried\)/)
    assert.doesNotMatch(text, /Recommended settings/)
  })
})
