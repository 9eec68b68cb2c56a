/** `swimbench field`: a fixed benchmark of many implementations. */

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { Args } from '@oclif/core'
import type { Field as FieldData } from '../../../analysis/records/field.ts'
import { jobs, out } from '../../library/options/common.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import {
  duration,
  integer,
  optionType,
  refuse,
  share,
  text,
  toggle,
  type Values,
} from '../../machine/option.ts'
import type { FieldOptions } from '../../measurements/field/measure-field.ts'
import { DESIGN, SIZES, USUAL_KINDS } from '../../measurements/field/scenarios.ts'
import { foldersOf } from '../../records/store/out-folders.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

const FIELD = [
  'swimbench',
  'swimbench:resilient',
  'memberlist@v0.7.0',
  'serf@v0.11.0',
  'foca',
  'chitchat',
  'kinship',
  'scalecube',
  'consul',
  'alertmanager',
  'valkey',
  'dskit',
]
/** Under faults, a 16-member scalecube cluster uses two cores. A small machine cannot run it beside the others. */
const SMALL_MACHINE = { coresMax: 3, nodesMax: new Map([['scalecube', 15]]) }
const WEEK_MS = 7 * 86_400_000

const size = integer('Members per cluster.', { min: 5, max: 32 })
const sizes = optionType((list) => list.split(',').map((one) => size.parse([one.trim()])), {
  placeholder: '<n>',
})

const fieldOptions = {
  rounds: integer('Runs per implementation and fault. Raise it to extend a comparison.', {
    default: 3,
    min: 1,
    max: 100,
  }),
  timeLimit: duration('Stop after this long and report the finished runs.'),
  jobs: { ...jobs, default: 'auto' },
  nodes: sizes('Cluster sizes, separated by commas. Tuning and costs use the first.', {
    char: 'n',
    default: SIZES.join(','),
  }),
  crashes: integer('Failures of each kind per run.', { default: DESIGN.crashes, min: 1, max: 20 }),
  outages: toggle('Also count false positives with short pauses and one-way loss.'),
  defaultsOnly: toggle('Leave out the tuned settings.'),
  target: duration('Full detection time to tune for.', { default: `${DESIGN.targetS}s` }),
  loss: share('Packet loss in the loss phase.', { default: DESIGN.loss }),
  name: text('Name of the comparison and its folder in results/.', {
    default: 'field',
    placeholder: '<name>',
  }),
  out,
  from: text('Render this field.json instead of measuring.', { placeholder: '<file>' }),
  publish: text('Write the Markdown page, its charts and the data to this folder.', {
    placeholder: '<folder>',
  }),
  quiet: terminalOptions.quiet,
}

function fieldOptionsFrom(
  sides: readonly string[],
  values: Values<typeof fieldOptions>,
): Omit<FieldOptions, 'signal' | 'observer'> {
  const { name, crashes, loss, target, rounds, jobs, timeLimit: timeLimitMs } = values
  const [nodes = DESIGN.nodes, ...moreSizes] = values.nodes
  if (!/^[a-z0-9][\w.-]*$/i.test(name))
    refuse('--name must start with a letter or digit, followed by letters, digits, ".", "_" or "-"')
  if (target < 1000 || target > 30_000) refuse('--target must be between 1s and 30s')
  if (timeLimitMs !== undefined && (timeLimitMs < 60_000 || timeLimitMs > WEEK_MS))
    refuse('--time-limit must be between 1m and 168h')
  if (values.from !== undefined && sides.length > 0)
    refuse('--from renders the whole file: leave out the implementations')
  const { resultsDir, tracesDir } = foldersOf(values.out)
  return {
    sides: sides.length > 0 ? sides : FIELD,
    ...(sides.length === 0 &&
      availableParallelism() <= SMALL_MACHINE.coresMax && { nodesMax: SMALL_MACHINE.nodesMax }),
    design: { ...DESIGN, nodes, crashes, loss, targetS: target / 1000 },
    kinds: values.outages ? [...USUAL_KINDS, 'outages'] : USUAL_KINDS,
    variants: values.defaultsOnly ? ['defaults'] : ['defaults', 'tuned'],
    moreSizes,
    rounds,
    jobs,
    timeLimitMs,
    resultsDir: join(resultsDir, name),
    tracesDir: join(tracesDir, name),
  }
}

export default class Field extends ReportCommand {
  static override summary = 'Rank implementations by speed, accuracy and cost.'
  static override description =
    'Measures detection time, false positives, partition recovery, join time, traffic, CPU and ' +
    'memory, at two cluster sizes and also tuned to the same detection time. Without arguments it ' +
    'measures all built-in implementations, which takes an hour or more on two cores. Ctrl-C reports the ' +
    'finished rounds; repeat the command to continue.'
  static override usage = 'field [IMPLEMENTATION...] [FLAGS]'
  static override args = {
    implementations: Args.string({
      description: 'Names, NAME@version, NAME:preset, adapter files or quoted commands.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> field',
    {
      description: 'Compare two implementations, with narrower intervals',
      command: '<%= config.bin %> field memberlist foca --name two --rounds 10',
    },
  ]
  static override flags = flagsOf(fieldOptions)

  override async run(): Promise<FieldData> {
    const { args, flags } = await this.parse(Field)
    const values = valuesOf(fieldOptions, flags)
    const options = fieldOptionsFrom(args.implementations ?? [], values)
    const { TerminalSession } = await import('../command-line/terminal-session.ts')
    const { measureField, readField, writeField } = await import(
      '../../measurements/field/measure-field.ts'
    )
    const { hasValues } = await import('../../../analysis/metrics/field/standings.ts')
    await using session = new TerminalSession('field', values)
    const field = await session.experiment((context) =>
      values.from === undefined ? measureField({ ...options, ...context }) : readField(values.from),
    )
    const { document, files } = await writeField(field, options.resultsDir, values.publish)
    const { fieldSummary } = await import('../../../analysis/reports/field-document.ts')
    await this.show(flags['full'] ? document : fieldSummary(field), files)
    if (session.signal.aborted) process.exitCode = INTERRUPTED_EXIT_CODE
    else if (!field.runs.some(hasValues)) process.exitCode = 1
    return field
  }
}
