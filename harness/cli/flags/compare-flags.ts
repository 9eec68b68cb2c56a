/** The flags of `compare`, and what they mean together. */
import { Flags, type Interfaces } from '@oclif/core'
import { DEFAULT_MARGIN } from '../../../analysis/figures/comparison/judge.ts'
import { currentName } from '../../../analysis/records/former-names.ts'
import { UserError } from '../../machine/errors.ts'
import { withFormerNames } from './former-options.ts'
import { measureFlags } from './measure-flags.ts'
import { foldersOf } from './run-flags.ts'
import { uiAtFlag } from './server-flags.ts'
import { marginFlag } from './share-flag.ts'
import { sweepFlag } from './sweep-flag.ts'
import { uiFlag } from './ui-flag.ts'

const to = (summary: string) => Flags.string({ summary, helpValue: '<file>' })

export const compareFlags = {
  measure: Flags.boolean({
    char: 'm',
    summary:
      'Measure both sides now, interleaved. This is the default when a commit has no recorded runs.',
    allowNo: true,
  }),
  aa: Flags.boolean({
    summary:
      'Measure BASE against itself (A/A test) and save the result as this machine’s noise floor.',
  }),
  blocks: Flags.integer({
    summary: 'Number of blocks. A block is one run of BASE and one of CANDIDATE.',
    default: 10,
    min: 1,
    max: 1000,
    helpValue: '<n>',
  }),
  margin: marginFlag({
    summary: 'The smallest change that matters.',
    default: DEFAULT_MARGIN,
    defaultHelp: async () => '5%',
  }),
  primary: Flags.string({
    summary:
      'One to three metrics that determine the verdict (default: rtt.p50,rtt.p99, or detection times if members crash).',
    helpValue: '<metrics>',
  }),
  normalize: Flags.option({
    summary: "Divide RTT metrics by each run's baseline RTT.",
    options: withFormerNames(['bare-rtt']),
    parse: async () => 'bare-rtt' as const,
  })(),
  'fail-on': Flags.string({
    summary: 'Exit 99 on a regression, 3 on inconclusive; may be given more than once.',
    options: ['regression', 'inconclusive'],
    multiple: true,
    multipleNonGreedy: true,
  }),
  sweep: sweepFlag,
  html: to('Also write the HTML report to this file.'),
  markdown: to('Write Markdown for a pull request to this file (- for stdout).'),
  csv: to('Write one CSV row per metric to this file (- for stdout).'),
  open: Flags.boolean({ summary: 'Open the report in the browser.' }),
  ui: uiFlag,
  'ui-at': uiAtFlag,
  ...measureFlags,
}

type CompareFlags = Interfaces.InferredFlags<typeof compareFlags>

/** What is compared with what, and whether it may be measured. */
export function questionFrom(
  args: { readonly base?: string | undefined; readonly candidate?: string | undefined },
  flags: CompareFlags,
): {
  readonly base: string | undefined
  readonly candidate: string | undefined
  readonly measure: 'always' | 'needed' | 'never'
} {
  const { aa, resume, measure } = flags
  if (measure === false && (aa || resume !== undefined)) {
    throw refused(`--no-measure cannot be used with ${aa ? '--aa' : '--resume'}`)
  }
  if (aa) {
    if (args.candidate === undefined) return { ...itself(args.base), measure: 'always' }
    throw refused('--aa compares BASE with itself: omit CANDIDATE')
  }
  if (args.base === undefined && resume === undefined)
    throw refused('compare needs a BASE: a commit, runs, or label=file')
  const how = measure === true || resume !== undefined ? 'always' : undefined
  const when = how ?? (measure === false ? 'never' : 'needed')
  return { base: args.base, candidate: args.candidate, measure: when }
}

export function judgingFrom(flags: CompareFlags) {
  return {
    margin: flags.margin,
    primary: flags.primary?.split(',').map((id) => currentName(id.trim())),
    normalizeBy: flags.normalize ?? ('none' as const),
    seed: flags.seed,
    ...foldersOf(flags.out),
  }
}

function itself(base = 'HEAD') {
  return { base, candidate: base }
}

function refused(message: string): UserError {
  return new UserError(message, {
    suggestion: 'See swimbench compare --help.',
    exitCode: 2,
  })
}
