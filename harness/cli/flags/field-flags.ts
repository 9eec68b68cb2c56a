/** The flags of `field`, and the options they make. */
import { join } from 'node:path'
import { Flags, type Interfaces } from '@oclif/core'
import type { FieldOptions } from '../../compare/field/measure-field.ts'
import { DESIGN } from '../../compare/field/scenarios.ts'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { jobsFlag } from './jobs-flag.ts'
import { foldersOf, outFlag } from './run-flags.ts'
import { shareFlag } from './share-flag.ts'

const FIELD = [
  'swimbench',
  'memberlist@v0.7.0',
  'serf@v0.11.0',
  'foca',
  'chitchat',
  'kinship',
  'scalecube',
  'consul',
  'alertmanager',
  'valkey',
]
const WEEK_MS = 7 * 86_400_000

export const fieldFlags = {
  rounds: Flags.integer({
    summary: 'Runs per implementation and fault. Raise it to extend a comparison.',
    default: 5,
    min: 1,
    max: 100,
    helpValue: '<n>',
  }),
  'time-limit': durationFlag({ summary: 'Stop after this long and report the finished runs.' }),
  jobs: jobsFlag({ default: 'auto' }),
  nodes: Flags.integer({
    char: 'n',
    summary: 'Members per cluster.',
    default: DESIGN.nodes,
    min: 5,
    max: 32,
    helpValue: '<n>',
  }),
  target: durationFlag({
    summary: 'Full detection time to tune for.',
    default: 1000 * DESIGN.targetS,
    defaultHelp: async () => `${DESIGN.targetS}s`,
  }),
  loss: shareFlag({ summary: 'Packet loss in the loss phase.', default: DESIGN.loss }),
  name: Flags.string({
    summary: 'Name of the comparison and its folder in results/.',
    default: 'field',
    helpValue: '<name>',
  }),
  out: outFlag,
  from: Flags.string({
    summary: 'Render this field.json instead of measuring.',
    helpValue: '<file>',
  }),
  publish: Flags.directory({
    summary: 'Write the Markdown page, its charts and the data to this folder.',
    helpValue: '<folder>',
  }),
  quiet: Flags.boolean({ char: 'q', summary: 'Do not show progress.' }),
}

export function fieldOptionsFrom(
  sides: readonly string[],
  flags: Interfaces.InferredFlags<typeof fieldFlags>,
): Omit<FieldOptions, 'signal' | 'note'> {
  const { name, nodes, loss, target, rounds, jobs, 'time-limit': timeLimitMs } = flags
  const problem = [
    !/^[a-z0-9][\w.-]*$/i.test(name) &&
      '--name must start with a letter or digit, followed by letters, digits, ".", "_" or "-"',
    (target < 1000 || target > 30_000) && '--target must be between 1s and 30s',
    timeLimitMs !== undefined &&
      (timeLimitMs < 60_000 || timeLimitMs > WEEK_MS) &&
      '--time-limit must be between 1m and 168h',
    flags.from !== undefined &&
      sides.length > 0 &&
      '--from renders the whole file: leave out the implementations',
  ].find(Boolean)
  if (problem) throw new UserError(problem, { exitCode: 2 })
  const { resultsDir, tracesDir } = foldersOf(flags.out)
  return {
    sides: sides.length > 0 ? sides : FIELD,
    design: { ...DESIGN, nodes, loss, targetS: target / 1000 },
    rounds,
    jobs,
    timeLimitMs,
    resultsDir: join(resultsDir, name),
    tracesDir: join(tracesDir, name),
  }
}
