/** Bisections of real commit graphs on the mock executor. The file `source` of each commit says how its runs go. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { describe, test } from 'node:test'
import { bisectionDocument } from '../../../analysis/bisect/bisection-document.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { ADAPTER, adaptedProject, adapterText } from '../../support/adapted-project.ts'
import { CaseScript } from '../../support/case-script.ts'
import { type GeneratedCommit, generateGraph } from '../../support/commit-graph.ts'
import { mockContext, type Script, withExits, withRtt } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'

useMocks(noVirtualNetwork)

type Kind = { readonly flags: string[]; run(commit: GeneratedCommit, random: () => number): object }

const PASSES = new CaseScript().expect(0, 10, 'stable').record()
const FAILS = new CaseScript().report(5, 'a', 'b', 'dead').expect(0, 10, 'stable').record()
const EXITS = new CaseScript().stop(5, 'c', 'died', 2).record()
const SYNTAX_ERROR = {
  exits: withExits(1).exits?.map((exit) => ({ ...exit, lastLines: ['SyntaxError: bad token'] })),
}
const ERROR = { signature: 'lost #', level: 'error', count: 1, members: [], example: 'lost 5' }
const BLOCKS = ['--no-explain', '--no-bare-rtt', '--serial', '--duration', '2s', '--nodes', '4']
const orOtherFailure =
  (run: Kind['run'], other: object = SYNTAX_ERROR): Kind['run'] =>
  (commit, random) =>
    commit.kind === 'fails otherwise' ? other : run(commit, random)

const KINDS = {
  metric: {
    flags: BLOCKS,
    run: orOtherFailure(({ isAffected }, random) => withRtt((isAffected ? 2 : 1) + random() / 10)),
  },
  failure: {
    flags: BLOCKS,
    run: orOtherFailure(({ isAffected }, random) =>
      random() < (isAffected ? 0.95 : 0.08) ? withExits(1) : withRtt(1),
    ),
  },
  case: {
    flags: ['--case', 'cut-link'],
    run: orOtherFailure(
      ({ isAffected }, random) => (random() < (isAffected ? 0.08 : 0.95) ? FAILS : PASSES),
      EXITS,
    ),
  },
  error: {
    flags: [...BLOCKS, '--error', ERROR.signature],
    run: ({ isAffected }) => ({ errors: isAffected ? [ERROR] : [] }),
  },
  'metric that is zero at GOOD': {
    flags: [...BLOCKS, '--metric', 'falsePositives.deaths'],
    run: ({ isAffected }) => ({ falsePositives: { suspicions: 0, deaths: isAffected ? 3 : 0 } }),
  },
  'metric that BAD lacks': {
    flags: [...BLOCKS, '--metric', 'rtt.p90'],
    run: ({ isAffected }) => ({ rtt: { ...withRtt(1).rtt, p90: isAffected ? null : 1 } }),
  },
} satisfies Record<string, Kind>

async function bisectGraph(
  commits: readonly GeneratedCommit[],
  good: number,
  { flags, run }: Kind,
) {
  await using project = await adaptedProject()
  const stream = commits.map(({ parents, kind }, index) => {
    const links = parents.map((one, place) => `${place ? 'merge' : 'from'} :${one + 1}\n`).join('')
    const source = `M 644 inline source\ndata <<END\n${index} ${kind}\nEND\n`
    const header = `commit refs/heads/c${index}\nmark :${index + 1}\ncommitter A <a@example.org> ${index} +0000\n`
    return `${header}data <<END\n${index}\nEND\n${links}${kind === 'empty' ? '' : source}`
  })
  execFileSync('git', ['-C', project.path, 'fast-import', '--quiet'], { input: stream.join('') })
  const shas = project.git('rev-parse', ...commits.map((_, index) => `c${index}`)).split('\n')
  project.write(ADAPTER, adapterText('grep -v "not build" source'))
  const random = seededRandom(commits.length)
  const mock = mockContext((({ program }) =>
    run(commits[shas.indexOf(program?.commit?.sha ?? '')] as GeneratedCommit, random)) as Script)
  const range = [`c${good}`, `c${commits.length - 1}`]
  const args = ['bisect', ...range, ...flags, '--seed', '1', '--json']
  const { code, stdout, stderr } = await project.cli(args, mock)
  const result = JSON.parse(stdout || assert.fail(stderr)) as Bisection
  const { tone, text } = bisectionDocument(result).verdict ?? {}
  const isFound = result.outcome === 'found'
  // Crashes without a stack may be different bugs, so their culprit gets no check mark.
  const isCertain = !result.sought?.some(({ kind, hasStack }) => kind === 'exit' && !hasStack)
  const foundTone = isCertain ? 'good' : 'attention'
  assert.deepEqual([code, tone], isFound ? [0, foundTone] : [3, 'attention'], stdout)
  const suspects = result.suspects.map(({ sha }) => shas.indexOf(sha)).sort((a, b) => a - b)
  return { result, suspects, isFound, text, oldBase: shas.indexOf(result.oldBase ?? '') }
}

/** `1:0` is commit 1 with parent 0. Then `*` marks it as affected, `e` as empty, and `x` as failing otherwise. */
function graphOf(text: string): GeneratedCommit[] {
  return text.split(' ').map((entry) => ({
    parents: entry.match(/\d+/g)?.slice(1).map(Number) ?? [],
    isAffected: entry.includes('*'),
    kind: entry.includes('e') ? 'empty' : entry.includes('x') ? 'fails otherwise' : 'plain',
  }))
}

describe('a bisection', () => {
  for (const [name, graph, good, kind, outcome, suspects, oldBase = -1] of [
    ['descends into a merged branch', '0 1:0 2:0 3:2* 4:3* 5:1,4*', 0, 'metric', 'found', [3]],
    ['names a merge whose parents are good', '0 1:0 2:0 3:1,2* 4:3*e', 0, 'error', 'found', [3]],
    [
      'starts from a merged GOOD',
      '0 1:0e 2:0 3:2* 4:1,3*',
      2,
      'metric that is zero at GOOD',
      'found',
      [3],
    ],
    ['follows a metric that disappears', '0 1:0 2:1*', 0, 'metric that BAD lacks', 'found', [2]],
    ['finds no commit for an error that is never logged', '0 1:0', 0, 'error', 'no-difference', []],
    ['passes an earlier syntax error', '0 1:0 2:1x 3:2 4:3*', 0, 'failure', 'found', [4]],
    ['names no commit next to a skipped one', '0 1:0x 2:1e 3:2*', 0, 'case', 'range', [1, 3]],
    [
      'does not blame a branch that lacks an older fix',
      '0* 1:0 2:0* 3:1,2*',
      1,
      'case',
      'range',
      [2, 3],
      0,
    ],
    ['says so if only GOOD has the change', '0* 1:0 2:0*', 1, 'case', 'undecided', [], 0],
    [
      'measures nothing if the ends have the same files',
      '0 1:0e*',
      0,
      'metric',
      'no-difference',
      [],
    ],
  ] as const) {
    test(name, async () => {
      const commits = graphOf(graph)
      const found = await bisectGraph(commits, good, KINDS[kind])
      assert.deepEqual(
        [found.result.outcome, found.suspects, found.oldBase],
        [outcome, suspects, oldBase],
        found.text,
      )
    })
  }
})

const GRAPHS = Number(process.env['GRAPHS'] ?? 2)

for (const [place, kind] of (['metric', 'failure', 'case'] as const).entries()) {
  test(`on generated graphs, a search for a ${kind} names the culprit or says that it cannot`, async (t) => {
    const random = seededRandom(Number(process.env['SEED'] ?? 1) + place)
    let [named, nameable] = [0, 0]
    for (let round = 0; round < GRAPHS; round++) {
      const { commits, good, culprit } = generateGraph(random, 10)
      const { suspects, isFound, text } = await bisectGraph(commits, good, KINDS[kind])
      const context = `${text} ${JSON.stringify({ good, culprit, commits })}`
      assert.ok(suspects.length === 0 || suspects.includes(culprit), context)
      named += Number(isFound)
      const neighbours = [culprit, ...(commits[culprit]?.parents ?? [])]
      nameable += Number(neighbours.every((one) => /plain|empty/.test(commits[one]?.kind ?? '')))
    }
    t.diagnostic(`${named} of ${GRAPHS} named`)
    assert.ok(named > 0.8 * nameable, `${named} of ${nameable} with a usable culprit and parents`)
  })
}
