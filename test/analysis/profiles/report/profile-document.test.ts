/**
 * Every statement in the summaries of `flamegraph` and `flamegraph diff`, which are also the first screens of their pages.
 * Each has a definition, an input whose value is known by construction, and an input about which it must stay silent. A
 * sentence or table that is not listed here fails the last test. trip-blocks.test.ts has those about round trips.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Block, plainText } from '../../../../analysis/documents/document.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { type FoldedOptions, parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'
import { profileDiffDocument } from '../../../../analysis/profiles/report/profile-diff-document.ts'
import {
  profileBlocks,
  profileDocument,
} from '../../../../analysis/profiles/report/profile-document.ts'
import type { ProfileReport } from '../../../../analysis/records/profile-report.ts'
import { diffProfiles } from '../../../../analysis/stacks/diff-profiles.ts'
import type { Profile } from '../../../../analysis/stacks/profile.ts'
import { checkedAgainstTotal } from '../../../../harness/profiles/memory/profile-memory.ts'
import { withMemberProgramApart } from '../../../../harness/profiles/symbols/own-code.ts'
import { profileFrom } from '../../../support/arbitrary-profile.ts'
import { withoutLooks } from '../../../support/in-document.ts'
import { sampleProfile } from '../../../support/sample-profile.ts'

/** A line for each sentence, fact and warning, and one for each table: `label (columns): cells; cells`. */
function linesOf(blocks: readonly Block[]): string[] {
  return blocks.flatMap((block) => {
    if (block.kind === 'part') return linesOf(block.blocks)
    if (block.kind === 'graph') return linesOf(block.inWords)
    if (block.kind === 'text') return withoutLooks(block.text).split(/(?<=\.) (?=[A-Z\d])/)
    if (block.kind === 'facts') return block.facts.map((fact) => fact.join(' = '))
    if (block.kind === 'warnings') return block.warnings.map(({ message }) => `! ${message}`)
    if (block.kind !== 'table') return [block.kind]
    const rows = block.rows.map((row) => row.map(plainText).filter(Boolean).join(' '))
    return [`${block.label} (${block.columns.map(({ name }) => name).join()}): ${rows.join('; ')}`]
  })
}

type Inputs = [profile: Profile, facts?: Partial<ProfileReport>, published?: number]

function blocksOf(...[profile, facts = {}, published = 0]: Inputs): Block[] {
  const updates = published > 0 ? { rate: 10, bytes: 64, published } : undefined
  const target = { cluster: { nodes: 48 } }
  return profileBlocks({ views: [viewOf(profile)], ...facts }, [], {
    updates,
    durationS: 1,
    target,
  })
}

function summaryOf(...inputs: Inputs): string[] {
  return linesOf(
    shortForm({ command: '', title: '', about: [], blocks: blocksOf(...inputs) }).blocks,
  )
}

/** What the full report adds about the samples. */
function samplingOf(...inputs: Inputs): string[] {
  return linesOf(blocksOf(...inputs).filter(({ id }) => id === 'sampling'))
}

/** Records of earlier releases have no costs. */
function olderSummaryOf(profile: Profile): string[] {
  return summaryOf(profile, { views: [{ ...viewOf(profile), costs: undefined }] })
}

function diffOf(before: Profile, after: Profile): string[] {
  const result = diffProfiles({ ...before, title: 'a' }, { ...after, title: 'b' }, { title: '' })
  assert.ok(result.ok)
  return linesOf(shortForm(profileDiffDocument(result.diff)).blocks)
}

test('a table of functions is partial only if the report may have dropped some', () => {
  const tablesIn = (blocks) =>
    blocks.flatMap((block) =>
      block.kind === 'table' ? [block] : tablesIn(block.blocks ?? block.inWords ?? []),
    )
  const isPartial = (count) => {
    const text = Array.from({ length: count }, (_, index) => `f${index} 100`).join('\n')
    const profile = parseFolded(text, { title: '', kind: 'on-cpu', counts: 'samples' })
    const tables = tablesIn(profileBlocks({ views: [viewOf(profile)] }))
    return tables.find(({ label }) => label === 'Hottest functions').isPartial
  }
  assert.deepEqual([39, 300].map(isPartial), [false, true])
})

/** `caller` has 100 callees with `each` samples, beside 100 functions with ten. */
function spread(each: number): Profile {
  const stacks = Array.from({ length: 100 }, (_, at) => [
    [`t;caller;f${at}`, each],
    [`t;g${at}`, 10],
  ])
  return profileFrom(Object.fromEntries(stacks.flat()))
}

function folded(text: string, kind: Profile['kind'], counts: FoldedOptions['counts']): Profile {
  return parseFolded(text, { title: '', kind, counts, hasThreads: false })
}

/** From perf's text, with one sample for each period. */
function weighted(periods: Readonly<Record<string, readonly number[]>>): Profile {
  const samples = Object.entries(periods).flatMap(([name, list]) =>
    list.map((period) => `m 7 1.0: ${period} cycles:\n\t1000 ${name} (/opt/m)\n`),
  )
  return parsePerfScript(samples.join('\n'), { title: '' })[0] as Profile
}

/** `leak` holds 6 MiB and `cache` 2 MiB, by a sample every 4 KiB. The runtime says that `totalMiB` are in use. */
function heapSummary(totalMiB: number, residentBytes: number | null = 32 * MIB): string[] {
  const heapTotal = { bytes: totalMiB * MIB, unsampledBytes: 0 }
  const seen = { profiles: [HEAP], raw: [], warnings: [], intervalBytes: 4096, heapTotal }
  const [checked] = checkedAgainstTotal(seen).profiles
  return summaryOf(checked as Profile, { residentBytes, intervalBytes: 4096 })
}

const NEARLY_PLAIN = profileFrom({ 't;a': 590, 't;a;b': 260, 't;c': 100, 't;d': 50 })
const MIB = 1024 ** 2
const LIST = 'github.com/hashicorp/memberlist'
const times = (count: number, period: number): number[] => Array(count).fill(period)
// In `profileFrom`, a sample is a millisecond, and the capture lasts a second.
const PLAIN = profileFrom({ 't;a': 600, 't;a;b': 250, 't;c': 100, 't;d': 50 })
const HANDFUL = profileFrom({ 't;b': 2, 't;a': 1 })
const WAKING = profileFrom({
  't;runtime.schedule@m;finish_task_switch@[kernel]': 700,
  't;main.listen@m': 300,
})
const HEAP = folded(`leak ${6 * MIB}\ncache ${2 * MIB}`, 'heap', 'bytes')
const MEMBER = profileFrom({
  't;main.readCommands@memberlist': 500,
  [`t;${LIST}.probe@memberlist;main.printPeer@memberlist;memcpy@libc.so.6`]: 200,
  [`t;${LIST}.probe@memberlist;memcpy@libc.so.6`]: 300,
})
const interpreted = (loop: string, samples: number): Profile =>
  profileFrom({ [`t;${loop}`]: samples, 't;a': 1000 - samples })
const agent = (protocol: number, main: number): Profile =>
  profileFrom({ 'protocol;ack@agent/protocol/swim.ts': protocol, 'main;write': main })

type Statement = {
  readonly definition: string
  readonly form: RegExp
  readonly truths: readonly (readonly [summary: readonly string[], line: string | RegExp])[]
  readonly silent: readonly (readonly string[])[]
}

const STATEMENTS: readonly Statement[] = [
  {
    definition:
      'the three largest costs that an author can change; rank-costs.test.ts has their rules',
    form: /^All (?:CPU|busy) time/,
    truths: [
      [summaryOf(PLAIN), 'All CPU time: a 60 %, b 25 %, c 10 %.'],
      [
        summaryOf(weighted({ heavy: times(30, 9), light: times(270, 1), x: times(20, 3) })),
        /heavy 45 %/,
      ],
      [summaryOf(agent(700, 300)), 'All CPU time in thread protocol: ack 100 %.'],
      [summaryOf(agent(300, 700)), 'All CPU time: write 70 %, ack 30 %.'],
      [summaryOf(withMemberProgramApart(MEMBER)), /: memberlist\.probe 30 %\.$/],
      [summaryOf(WAKING), /: thread scheduling 70 %, main\.listen 30 %\.$/],
      [summaryOf(profileFrom({ 't;main': 900, 't;main;a': 100 })), 'All CPU time: a 10 %.'],
    ],
    silent: [summaryOf(HANDFUL), summaryOf(profileFrom({ 't;[unknown]': 1000 })), heapSummary(8)],
  },
  {
    definition: 'only entry points have samples',
    form: /^No function of the program stands out\.$/,
    truths: [[summaryOf(profileFrom({ 't;main': 900, 't;main;app::main': 100 })), /^No/]],
    silent: [summaryOf(PLAIN), summaryOf(profileFrom({ 't;[unknown]': 1000 }))],
  },
  {
    definition: 'an interpreter has a fifth of the time, outside any function of the program',
    form: /have no names in this profile\.$|^To see them, /,
    truths: [
      [summaryOf(interpreted('_PyEval_EvalFrameDefault', 900)).slice(0, 2), /pip install py-spy/],
      [summaryOf(interpreted('Interpreter', 900)).slice(0, 2), /--backend async-profiler/],
    ],
    silent: [summaryOf(interpreted('Interpreter', 10)), summaryOf(PLAIN)],
  },
  {
    definition: 'all those costs, with the main caller of an activity',
    form: /^Functions and activities \(function or activity,share(?:,source)?\): /,
    truths: [
      [summaryOf(withMemberProgramApart(MEMBER)), /member program 70 %; \S+probe 30 %/],
      [
        summaryOf(profileFrom({ 't;main.ack@m;log.Printf@m': 1000 })),
        /logging, mostly in main\.ack 100 %/,
      ],
    ],
    silent: [summaryOf(HANDFUL), heapSummary(8)],
  },
  {
    definition: 'waking takes a fifth of the time, and there are over 25 wake-ups for each message',
    form: /^A member's threads wake /,
    truths: [[summaryOf(WAKING, { atRest: { wakeUpsPerS: 61.2, messagesPerS: 2 } }), / 61 .* 2 /]],
    silent: [
      summaryOf(WAKING),
      summaryOf(WAKING, { atRest: { wakeUpsPerS: 650, messagesPerS: 40 } }),
      summaryOf(PLAIN, { atRest: { wakeUpsPerS: 61, messagesPerS: 2 } }),
    ],
  },
  {
    definition: 'the members that were added, and the replayed pings that were answered',
    form: /^For more samples, |^The pings were replayed /,
    truths: [
      [summaryOf(PLAIN, { addedMembers: 44 }), /grew the cluster from 4 to 48 members; /],
      [
        samplingOf(PLAIN, { replay: { pings: 900, members: 3 }, probeCycles: 70 }),
        / at 3 .* 70 real/,
      ],
      [summaryOf(PLAIN, { replay: { pings: 900, members: 3 } }), /swimbench replayed 900 pings; /],
    ],
    silent: [summaryOf(PLAIN, { members: 4, probeCycles: 70 })],
  },
  {
    definition:
      "without costs, the three named functions with the most self weight, except our member program's",
    form: /^Top functions? by (?:busy time|blocked time|memory in use|memory allocated)/,
    truths: [
      [olderSummaryOf(PLAIN), 'Top functions by busy time: a (60 %), b (25 %), c (10 %).'],
      [
        olderSummaryOf(withMemberProgramApart(MEMBER)),
        /without swimbench's member program: memcpy \(50 %\)\.$/,
      ],
      [heapSummary(8), 'Top functions by memory in use: leak (75.0 %), cache (25.0 %).'],
    ],
    silent: [summaryOf(PLAIN), olderSummaryOf(HANDFUL)],
  },
  {
    definition: 'V8 was free to inline in the profiled process',
    form: /or a function that it calls\.$/,
    truths: [[summaryOf(PLAIN, { mayIncludeCallees: true }), /^V8/]],
    silent: [summaryOf(PLAIN), summaryOf(HANDFUL, { mayIncludeCallees: true })],
  },
  {
    definition: 'the self weight of frames without a symbol, from 5 % on',
    form: /is in code without names(?:, mostly in libc\.so\.6)?\.$/,
    truths: [
      [summaryOf(folded('[unknown]_[k] 10\n[libc.so.6] 60\nf 30', 'on-cpu', 'samples')), /^70 %/],
      [summaryOf(profileFrom({ 't;[unknown]@a': 40, 't;[unknown]@b': 30, 't;f': 30 })), /^70 %/],
    ],
    silent: [summaryOf(PLAIN)],
  },
  {
    definition: 'the half-width of the 95 % interval of a share of 50 %, by the effective samples',
    form: /a share may be off by up to \d+ percentage points\.$/,
    truths: [
      [summaryOf(profileFrom({ 't;f': 100 })), /^Only 100 .* 10 perc/],
      // Ten samples carry all the weight: 1.96 × √(0.25 / 10). They are in one stack with the light ones.
      [summaryOf(weighted({ f: [...times(10, 1e6), ...times(1990, 1)] })), /unequal.* 31 perc/],
    ],
    silent: [summaryOf(PLAIN), summaryOf(HEAP), summaryOf(folded('f 0.5', 'on-cpu', 'unstated'))],
  },
  {
    definition: 'with fewer than 25 busy samples, their functions and counts, and no share',
    form: /^\d+ busy samples? cannot show where the time goes\.$|^Sampled(?:, among others)?: /,
    truths: [
      [summaryOf(HANDFUL), /^3 busy/],
      [summaryOf(HANDFUL), 'Sampled: a (1), b (2).'],
    ],
    silent: [summaryOf(profileFrom({ 't;f': 25 }))],
  },
  {
    definition: 'no sample has a busy function',
    form: /^Every sample is idle\.$|^No sample has a stack\.$/,
    truths: [
      [summaryOf(profileFrom({ 't;(idle)': 90 })), /idle/],
      [summaryOf(profileFrom({ t: 90 })), /stack/],
    ],
    silent: [summaryOf(HANDFUL)],
  },
  {
    definition:
      'all samples, and the weight of those that are not idle, also for each update and member',
    form: /^(?:Wall-clock|On-CPU|Off-CPU) time: [\d,]+ (?:sample|wait)s?, [^,]*(?:,\d+)*[^,]* (?:busy|blocked)(?:, .* per update)?\.$/,
    truths: [
      [
        samplingOf(profileFrom({ 't;f': 40, 't;(idle)': 60 })),
        'On-CPU time: 100 samples, 40 ms busy.',
      ],
      [summaryOf(PLAIN, { members: 4 }, 50), /, 5 ms per update\.$/],
    ],
    silent: [samplingOf(folded('f 0.5', 'on-cpu', 'unstated')), summaryOf(PLAIN)],
  },
  {
    definition: 'the same for a file that does not count its samples',
    form: /in [\d,]+ records?; the file does not state/,
    truths: [
      [samplingOf(folded('f 0.5\ng 2', 'on-cpu', 'unstated')), /2\.50 units busy in 2 records/],
    ],
    silent: [summaryOf(PLAIN)],
  },
  {
    definition: 'samples per second of the capture and thread, or per second of CPU time',
    form: /^Sampled at [\d,]+ Hz(?: of CPU time)?(?:, in \d+ members together)?\.$/,
    truths: [
      [
        samplingOf(profileFrom({ 't;f': 173 }, { kind: 'wall' }), { frequencyHz: 997, members: 1 }),
        'Sampled at 173 Hz.',
      ],
      [samplingOf(PLAIN, { frequencyHz: 4999, members: 4 }), /1,000 Hz of CPU time, in 4 /],
    ],
    silent: [samplingOf(PLAIN), samplingOf(HEAP, { members: 1 })],
  },
  {
    definition: 'the load of --updates',
    form: /^The cluster published |^Figures per update are for one member/,
    truths: [[samplingOf(PLAIN, {}, 50), /50 updates/]],
    silent: [samplingOf(PLAIN)],
  },
  {
    definition: "the graph's memory in use, as a part of the member's resident memory",
    form: /^The graph (?:explains|shows) .* of resident memory|^It is unknown which code holds|^The member's own resident memory/,
    truths: [
      [
        heapSummary(8).slice(0, 1),
        'The graph explains 8.00 MiB of the 32.0 MiB of resident memory (25 %).',
      ],
      [heapSummary(8, 4 * MIB), /more than the 4\.00 MiB/],
      [heapSummary(16), /unknown which code holds the 32/],
      [heapSummary(8, null), /could not be measured/],
    ],
    silent: [summaryOf(HEAP), summaryOf(PLAIN)],
  },
  {
    definition: "the sum of all sizes, if it agrees with the runtime's total",
    form: /^Memory (?:in use|allocated): [\d.]+ \w*B/,
    truths: [[heapSummary(8.5), 'Memory in use: 8.00 MiB.']],
    silent: [heapSummary(16), heapSummary(6)],
  },
  {
    definition: "the memory profiler's interval",
    form: /^Sizes are estimated from a sample every |^Every allocation was recorded\.$/,
    truths: [
      [samplingOf(HEAP, { intervalBytes: 4096 }), /4\.00 KiB/],
      [samplingOf(HEAP, { intervalBytes: 1 }), /^Every/],
    ],
    silent: [samplingOf(HEAP)],
  },
  {
    definition: 'the number of goroutines, and their innermost functions outside the runtime',
    form: /^The goroutines are in |^[\d,]+ goroutines? alive\.$/,
    truths: [
      [
        summaryOf(folded('main.serve;runtime.gopark 90\nmain.main 10', 'goroutines', 'goroutines')),
        /in main\.serve \(90\.0 %\)/,
      ],
      [summaryOf(folded('main.main 7', 'goroutines', 'goroutines')), /^7 /],
    ],
    silent: [summaryOf(HEAP)],
  },
  {
    definition:
      "each function's weight without and with its callees, and its owner if a path or object shows it",
    form: /^Hottest functions \(function,self,(?:size,)?total,layer,source,\w+s\): /,
    truths: [
      [olderSummaryOf(PLAIN), /: a 60 % 85 % Other code 600; b 25 % 25 % Other code 250; /],
      [
        olderSummaryOf(profileFrom({ 't;seal@libcrypto.so.1.1.1w': 1000 })),
        /100 % Libraries libcrypto/,
      ],
      [heapSummary(8), /leak 75\.0 % 6\.00 MiB/],
      [heapSummary(16), /: leak 75\.0 % 75\.0 % /],
    ],
    silent: [summaryOf(HANDFUL), summaryOf(PLAIN)],
  },
  {
    definition:
      "each sample counts for its innermost own function, and our member program's for none",
    form: /^Own functions \(function,share(?:,size)?\): /,
    truths: [[olderSummaryOf(withMemberProgramApart(MEMBER)), /: \S+memberlist\.probe 30 %$/]],
    silent: [
      olderSummaryOf(PLAIN),
      olderSummaryOf(profileFrom({ 't;membership::merge@meshd': 1000 })),
    ],
  },
  {
    definition: 'the same for the functions of a known gossip library',
    form: /^Library functions \(function,share(?:,size)?\): /,
    truths: [
      [
        olderSummaryOf(
          profileFrom({ [`t;${LIST}.probe@consul;memcpy@libc.so.6`]: 400, 't;f': 600 }),
        ),
        /probe 40 %$/,
      ],
    ],
    silent: [olderSummaryOf(PLAIN), olderSummaryOf(MEMBER)],
  },
  {
    definition: 'what the reader skipped',
    form: /^! [\d,]+ /,
    truths: [[summaryOf(folded('f 30\nno number', 'on-cpu', 'unstated')), /^! 1 lines skipped/]],
    silent: [summaryOf(PLAIN)],
  },
  {
    definition:
      "the busy weight and samples of a diff's sides, and what is compared; every diff has them",
    form: /^(?:before|after) = |^(?:On-CPU time|Memory in use) = as a share of /,
    truths: [[diffOf(PLAIN, HANDFUL), 'before = a: 1.00 s busy in 1.00 s, 1,000 samples']],
    silent: [summaryOf(PLAIN)],
  },
  {
    definition: "the change of each function's self share, and whether sampling error explains it",
    form: /^Functions that (?:grew|shrank) \(function,source,self before,after,change,total before,after,\): /,
    truths: [
      [
        diffOf(PLAIN, profileFrom({ 't;a': 500, 't;a;b': 350, 't;c': 100, 't;d': 50 })),
        /: b 25\.0 % 35\.0 % \+10\.0 % .* beyond sampling error$/,
      ],
      [
        diffOf(weighted({ f: times(960, 1) }), weighted({ f: times(960, 1), once: [40] })),
        /once m 0 % 4\.00 % .* within sampling error$/,
      ],
    ],
    silent: [diffOf(PLAIN, PLAIN), diffOf(PLAIN, HANDFUL)],
  },
  {
    definition:
      'the largest change of a self weight, or else of a total, among those that sampling error does not explain',
    form: /^The largest change /,
    truths: [
      [
        diffOf(PLAIN, profileFrom({ 't;a': 600, 't;a;b': 1250, 't;c': 100, 't;d': 50 })),
        'The largest change beyond sampling error is in b, which grew from 25.0 % to 62.5 % of busy time.',
      ],
      [
        diffOf(spread(10), spread(15)),
        'The largest change beyond sampling error is in caller with its callees, which grew from 50.0 % to 60.0 % of busy time.',
      ],
      [
        diffOf(folded('f 6\ng 2\nh 2', 'heap', 'bytes'), folded('f 2\ng 4\nh 4', 'heap', 'bytes')),
        'The largest change is in f, which shrank from 60.0 % to 20.0 % of all bytes; it may be chance.',
      ],
    ],
    silent: [diffOf(PLAIN, PLAIN), diffOf(PLAIN, NEARLY_PLAIN), diffOf(PLAIN, HANDFUL)],
  },
  {
    definition: 'no self weight changed, or none by more than sampling error',
    form: /^No function changed/,
    truths: [
      [diffOf(PLAIN, PLAIN), 'No function changed.'],
      [diffOf(PLAIN, NEARLY_PLAIN), 'No function changed by more than sampling error.'],
    ],
    silent: [diffOf(PLAIN, profileFrom({ 't;a': 1000 })), diffOf(PLAIN, HANDFUL)],
  },
  {
    definition: 'no function changed in that direction, or a side has fewer than 25 busy samples',
    form: /^None\.$|^The samples are too few to compare\.$/,
    truths: [
      [diffOf(PLAIN, PLAIN), 'None.'],
      [diffOf(HANDFUL, PLAIN), /too few/],
    ],
    silent: [diffOf(PLAIN, profileFrom({ 't;a': 1000 }))],
  },
  {
    definition: 'how changes were tested; sampling-error.test.ts measures the rate of false alarms',
    form: /^Changes are tested against|^Run-to-run variation is larger/,
    truths: [[diffOf(PLAIN, PLAIN), /5 % level/]],
    silent: [diffOf(HEAP, HEAP)],
  },
  {
    definition: 'why changes were not tested',
    form: /^Significance cannot be estimated|^Compare several|^Any change may be chance|^Each profile shows one moment/,
    truths: [[diffOf(HEAP, HEAP), /sampling interval/]],
    silent: [diffOf(PLAIN, PLAIN)],
  },
]

for (const { definition, form, truths, silent } of STATEMENTS) {
  test(definition, () => {
    for (const [summary, expected] of truths) {
      const said = summary.filter((line) => form.test(line))
      const isSaid = said.some((line) =>
        typeof expected === 'string' ? line === expected : expected.test(line),
      )
      assert.ok(isSaid, `${expected} is not in\n${summary.join('\n')}`)
    }
    for (const summary of silent)
      assert.deepEqual(
        summary.filter((line) => form.test(line)),
        [],
      )
  })
}

test("only py-spy's report says how to get native and kernel frames", () => {
  const namesPerf = (name: string): boolean => {
    const record = sampleProfile({ tool: { name, version: '1', options: [] } })
    return JSON.stringify(profileDocument(record).blocks).includes('--backend perf')
  }
  assert.deepEqual(['py-spy', 'perf'].map(namesPerf), [true, false])
})

test('advice about names opens the summary only if no function of the program can', () => {
  const warnings = [{ code: 'java-unnamed', message: 'names are missing', advice: 'Ask.' }]
  const firstLine = (interpreted: number): string | undefined => {
    const stacks = { 't;Interpreter@[jvm]': interpreted, 't;Member.ack@[jvm]': 1000 - interpreted }
    const profile = { frequencyHz: 997, views: [viewOf(profileFrom(stacks))] }
    return linesOf(shortForm(profileDocument(sampleProfile({ profile, warnings }))).blocks)[0]
  }
  assert.deepEqual([900, 100].map(firstLine), [
    'Names are missing.',
    'All CPU time: Member.ack 90 %.',
  ])
})

test('a handful of samples gets no percentage', () => {
  assert.doesNotMatch([...summaryOf(HANDFUL), ...diffOf(HANDFUL, HANDFUL)].join(), /%/)
})

test('the summaries make no other statement', () => {
  const lines = STATEMENTS.flatMap(({ truths, silent }) => [
    ...truths.flatMap(([summary]) => summary),
    ...silent.flat(),
  ])
  assert.deepEqual(
    [...new Set(lines)].filter((line) => !STATEMENTS.some(({ form }) => form.test(line))),
    [],
  )
})
