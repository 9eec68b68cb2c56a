/** The flags of `check`. */
import { Args, Flags, type Interfaces } from '@oclif/core'
import { CASE_NAMES, type CaseName } from '../../../analysis/conformance/guarantees.ts'
import { closest } from '../../machine/closest.ts'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { seedFlag } from './cluster-flags.ts'
import { jobsFlag } from './jobs-flag.ts'
import { protocolFlags } from './knobs.ts'
import { runFlags } from './run-flags.ts'

const helpGroup = 'guarantee'

const casesFlag = Flags.custom<CaseName>({
  multiple: true,
  multipleNonGreedy: true,
  delimiter: ',',
  helpValue: '<case>',
  async parse(text) {
    const name = CASE_NAMES.find((one) => one === text)
    if (name !== undefined) return name
    const containing = CASE_NAMES.filter((one) => text.length > 2 && one.includes(text))
    const near = containing.join(' or ') || closest(text, CASE_NAMES)
    throw new UserError(`unknown case ${JSON.stringify(text)}`, {
      suggestion: near === undefined ? `Cases: ${CASE_NAMES.join(', ')}.` : `Did you mean ${near}?`,
      exitCode: 2,
    })
  },
})

export const checkArgs = {
  what: Args.string({
    description:
      "Implementation to check: a name such as memberlist or foca@1.0.0, an adapter file, or a command such as './mine --bind {address} --join {seeds}'. Default: the built-in agent.",
    ignoreStdin: true,
  }),
}

export const checkFlags = {
  case: casesFlag({ summary: 'Run only this case. Repeatable.' }),
  list: Flags.boolean({ summary: 'List the cases without running them.' }),
  seed: seedFlag,
  jobs: jobsFlag({ default: 'auto' }),
  attempts: Flags.integer({
    summary: 'Total runs of a failing case, to show how reproducible the failure is.',
    default: 3,
    min: 1,
    max: 100,
    helpValue: '<n>',
  }),
  junit: Flags.string({ summary: 'Write the results as JUnit XML.', helpValue: '<file>' }),
  open: runFlags.open,
  out: runFlags.out,
  quiet: runFlags.quiet,
  'detection-time': durationFlag({
    summary: 'Deadline for all members to declare a silent member dead.',
    helpGroup,
  }),
  'repair-time': durationFlag({
    summary: 'Deadline for views to converge after a join or a fault.',
    helpGroup,
  }),
  'tolerated-pause': durationFlag({
    summary: 'Length of a pause that must not get a member declared dead.',
    helpGroup,
  }),
  retention: durationFlag({
    summary: 'How long members keep contacting, or gossiping about, a departed member.',
    helpGroup,
  }),
  warmup: durationFlag({
    summary: 'Time that a new cluster needs before the first fault.',
    helpGroup,
  }),
  guaranteed: casesFlag({
    summary: 'Require a case that is exempt by default. Repeatable.',
    helpGroup,
  }),
  'not-guaranteed': casesFlag({
    summary: 'Exempt a case that the design does not promise to pass. Repeatable.',
    helpGroup,
  }),
  ...protocolFlags,
}

export type CheckFlags = Interfaces.InferredFlags<typeof checkFlags>
