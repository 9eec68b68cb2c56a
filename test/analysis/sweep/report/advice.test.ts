import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { decidedSurvey } from '../../../../analysis/sweep/report/sweep-document.ts'
import { type AdvisedRuns, advisedRuns, WITHIN_S } from '../../../support/advised-runs.ts'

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
    decidedSurvey({
      command: 'simulate',
      id: 'simulate-1',
      points,
      wish: { withinS: WITHIN_S, deathsPerDay: 1 },
    }).document,
  )

describe('the report of a search for settings', () => {
  test('names the settings that meet the goal, their costs, and the command for other implementations', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 0, hours: 96 }))
    assert.match(text, /With preset lan, 95 % of crashes are fully detected within 5 s/)
    assert.match(text, /preset wan \| too slow \| 60\.0 %/)
    assert.match(text, /preset lan \| meets targets \| 0 % \| at most .* \| at most 0\.922 \|/)
    assert.match(text, /^swimbench run --preset lan$/m)
    assert.match(text, /swimbench simulate memberlist --advise/)
    assert.doesNotMatch(text, /serf agent|--preset wan/)
  })

  test('says when the simulated time is too short, and how many runs are needed', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 0, hours: 24 }))
    assert.match(text, /Missing evidence: a bound on the false positive rate/)
    assert.match(text, /in 24h: .* 3\.69 per day/)
    assert.match(text, /--runs 74/)
  })

  test('suggests more runs for a configuration that met the goal only on average', () => {
    const text = textOf(slow, pointOf('lan', { runs: 20, late: 0, wrong: 2, hours: 96 }))
    assert.match(text, /❌ .*\(2 tried\)/)
    assert.match(text, /swimbench simulate --resume simulate-1 --runs 80/)
  })

  test('labels configurations by the settings that differ', () => {
    const lan = pointOf('lan', { runs: 4, late: 60, wrong: 0, hours: 24 })
    const settings = { 'probe-interval': '500ms', suspicion: '1.5s', preset: 'lan' }
    const text = textOf(slow, { ...lan, settings })
    assert.match(text, /probe-interval 500ms \| 1\.5s \| too slow/)
  })

  test('recommends nothing if no configuration met the goal', () => {
    const text = textOf(slow)
    assert.match(text, /❌ .*\(1 tried\)/)
    assert.doesNotMatch(text, /Recommended settings/)
  })
})
