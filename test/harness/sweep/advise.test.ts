/** The search for a library's settings, against a model whose answer is known. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { allCharts } from '../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { parseDuration } from '../../../harness/machine/duration.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { adviseSubject } from '../../../harness/sweep/advise.ts'
import { readSurvey } from '../../../harness/sweep/survey-store.ts'
import { writeSurvey } from '../../../harness/sweep/write-sweep.ts'
import { advisedRuns } from '../../support/advised-runs.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { emptyCharts, useMocks } from '../../support/mocks.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts)

const SEED = 7
const DEFAULTS = { ProbeInterval: '1s', SuspicionMult: '4', RetransmitMult: '4' }
const [crash] = advisedRuns({ runs: 1, late: 0, wrong: 0, hours: 1 })[0].detection

/** 100 members. `model` may add `extraS` to every detection, and give each run false `deaths`. */
async function search(folder, withinS, { model = () => ({}), runs, resumed, stopAfter } = {}) {
  const context = mockContext(({ settings, seed, durationMs, scenario }) => {
    if (context.measured().length === stopAfter) context.stop.abort()
    const { extraS = 0, deaths = 0 } = model(settings, seed)
    const probeS = parseDuration(settings.ProbeInterval).ms / 1000
    const random = seededRandom(seed)
    const time = () => probeS * (1 + 3 * random() + 2 * settings.SuspicionMult) + extraS
    const length = scenario === 'crash' ? 16 : 0
    return {
      durationS: durationMs / 1000,
      detection: Array.from({ length }, () => ({ ...crash, allDeadS: time() })),
      falsePositives: { suspicions: deaths, deaths },
      accusations: [],
      traffic: undefined,
    }
  })
  const options = {
    ...shortRun(folder, { scenario: 'crash', nodes: 100 }),
    isSimulated: true,
    program: { ...ownAgent(), name: 'memberlist' },
    settings: DEFAULTS,
  }
  const { survey } = await adviseSubject(
    {
      wish: { withinS, deathsPerDay: 1 },
      spec: 'memberlist',
      options,
      runs,
      optionsFor: async (settings) => ({ ...options, settings }),
    },
    {
      args: ['memberlist', '--nodes', '100', '--loss', '5%', '--advise', '8s'],
      seed: SEED,
      rounds: 1,
      resumed,
      resultsDir: folder,
      tracesDir: folder,
      ...context,
    },
  )
  const stored = await readSurvey(survey.folder)
  const { summary, document } = await writeSurvey(stored, [])
  return { ...summary, document, stored, performed: context.measured() }
}

test('defaults that meet the goal are confirmed on fresh seeds, with a bound for false deaths', async () => {
  await using folder = await temporaryFolder()
  const { advice, points, performed, document } = await search(folder.path, 15)
  assert.deepEqual([advice.settings, advice.standing], [{}, 'unseen'])
  const seedsOf = (stage) => {
    const names = points.filter((point) => point.stage === stage).flatMap(({ runs }) => runs)
    return new Set(performed.filter(({ name }) => names.includes(name)).map(({ seed }) => seed))
  }
  assert.equal(seedsOf('confirmation').size, 12)
  assert.ok(seedsOf('confirmation').isDisjointFrom(seedsOf('search')))
  // Only the confirmation counts: 12 runs of 200 s, and 3.689 is the Poisson bound for no event.
  const { simulatedS, crashes, falseDeaths, falseDeathsPerDayMax } = advice.metrics
  assert.deepEqual([Math.round(simulatedS), crashes, falseDeaths], [2400, 192, 0])
  assert.equal(Math.round(falseDeathsPerDayMax), Math.round((3.689 * 86_400) / 2400))
  assert.equal(document.verdict.tone, 'attention')
  assert.equal(allCharts(document.blocks)[0].table.rows.length, 3)
})

test('false deaths lead to more redundancy, and Go and Consul get the settings that were simulated', async () => {
  await using folder = await temporaryFolder()
  const model = ({ RetransmitMult }) => ({ deaths: RetransmitMult < 8 ? 1 : 0 })
  const { advice, performed, document } = await search(folder.path, 8, { model })
  assert.deepEqual(advice.settings, performed.findLast(({ seed }) => seed > 1e6).settings)
  assert.deepEqual(advice.inOtherWords.memberlist, [
    'config := memberlist.DefaultLANConfig()',
    'config.ProbeInterval = 500 * time.Millisecond',
    'config.ProbeTimeout = 250 * time.Millisecond',
    'config.SuspicionMult = 4',
    'config.RetransmitMult = 8',
    'config.GossipInterval = 100 * time.Millisecond',
    'config.GossipNodes = 3',
  ])
  assert.match(
    advice.inOtherWords.swimbench[0],
    /^swimbench run memberlist\S* --scenario crash --crashes 10 --nodes 32 --loss 5% --set ProbeInterval=500ms /,
  )
  const consul = `gossip_lan {
  probe_interval  = "500ms"
  probe_timeout   = "250ms"
  suspicion_mult  = 4
  retransmit_mult = 8
  gossip_interval = "100ms"
  gossip_nodes    = 3
}`
  assert.ok(renderMarkdown(document).includes(`\`\`\`\n${consul}\n\`\`\``))
  assert.deepEqual([advice.defaults.falseDeaths, advice.defaults.lateCrashes], [4, 64])
})

test('settings that pass the screening by luck are not advised', async () => {
  await using folder = await temporaryFolder()
  const model = ({ ProbeInterval }, seed) => ({
    extraS: ProbeInterval === '1s' && seed > 1e6 ? 4 : 0,
  })
  const { advice, points } = await search(folder.path, 15, { model })
  assert.equal(advice.settings.ProbeInterval, '750ms')
  assert.deepEqual(
    points.filter(({ stage }) => stage === 'confirmation').map(({ runs }) => runs.length),
    [4, 12],
  )
})

for (const [name, withinS, model] of [
  ['a goal below the fastest settings', 0.3, undefined],
  ['detection that no timeout speeds up', 15, () => ({ extraS: 20 })],
  ['false deaths with all settings', 15, () => ({ deaths: 2 })],
]) {
  test(`no setting meets the goal: ${name}`, async () => {
    await using folder = await temporaryFolder()
    const { advice, document, performed } = await search(folder.path, withinS, { model })
    assert.deepEqual([advice, document.verdict.tone], [null, 'bad'])
    assert.ok(performed.length <= 24, `${performed.length} runs`)
    assert.doesNotMatch(renderMarkdown(document), /gossip_lan/)
  })
}

test('too few runs confirm nothing, and a resume adds the missing ones', async () => {
  await using folder = await temporaryFolder()
  const short = await search(folder.path, 15, { runs: 2 })
  assert.deepEqual([short.advice, short.document.verdict.word], [null, 'Inconclusive'])
  const cut = await search(folder.path, 15, { runs: 6, resumed: short.stored, stopAfter: 3 })
  assert.deepEqual([cut.advice, cut.stored.plan.search.isOver], [null, false])
  const { advice, performed } = await search(folder.path, 15, { resumed: cut.stored })
  assert.equal(advice.metrics.crashes, 6 * 16)
  assert.deepEqual(
    performed.map(({ scenario }) => scenario),
    ['crash', 'steady'],
  )
})
