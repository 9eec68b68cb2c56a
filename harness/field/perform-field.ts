/** `field`: its options, and the function behind the command. */

import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join, resolve } from 'node:path'
import type { Document, Link } from '../../analysis/documents/document.ts'
import type { Field } from '../../analysis/records/field.ts'
import { rememberName } from '../machine/credentials.ts'
import { refuseUnwritable, requireWritableFolder } from '../machine/files/writable.ts'
import {
  duration,
  type Input,
  integer,
  optionType,
  readOptions,
  refuse,
  share,
  text,
  toggle,
  type Values,
  withDefaults,
} from '../machine/option.ts'
import { requireLinux } from '../machine/platform.ts'
import { MeasurementHandle, type MeasurementKind } from '../measurements/measurement.ts'
import type { Session } from '../measurements/session.ts'
import { requireNetwork } from '../measurements/sides/network-needs.ts'
import { jobs, out, resume } from '../run/options/common.ts'
import { foldersOf } from '../store/out-folders.ts'
import { isOwnResult } from '../store/own-result.ts'
import { FIELD_FILE, findMeasurement } from '../store/recorded-folders.ts'
import { KNOWN } from '../subjects/registry.ts'
import type { FieldOptions } from './measure-field.ts'
import { DESIGN, SIZES, USUAL_KINDS } from './scenarios.ts'

const DEFAULT_SIDES = [
  'swimbench',
  'swimbench:resilient',
  ...KNOWN.map(({ name, facts }) => (facts?.fieldVersion ? `${name}@${facts.fieldVersion}` : name)),
]
const SMALL_MACHINE = {
  coresMax: 3,
  nodesMax: new Map(KNOWN.map(({ name, facts }) => [name, facts?.smallMachineNodesMax])),
}
const WEEK_MS = 7 * 86_400_000

const size = integer('Members per cluster.', { min: 5, max: 32 })
const sizes = optionType((list) => list.split(',').map((one) => size.parse([one.trim()])), {
  placeholder: '<n>',
})

export const fieldOptions = {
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
  resume: {
    ...resume,
    summary: 'Continue a comparison with its original flags: its name, or `latest`.',
  },
  out,
  from: text('Render this field.json instead of measuring.', { placeholder: '<file>' }),
  publish: text('Write the Markdown page, its charts and the data to this folder.', {
    placeholder: '<folder>',
  }),
}

const FIELD: MeasurementKind = {
  command: 'field',
  find: (name, resultsDir) => findMeasurement(name, resultsDir, FIELD_FILE),
}

type FieldOutcome = {
  readonly result: Field
  readonly document: Document
  readonly files: readonly Link[]
  readonly isInterrupted: boolean
}

/** Repeating a command also continues its comparison, because the name determines the folder. */
export async function performField(
  sides: readonly string[],
  callerInput: Input,
  session: Session,
): Promise<FieldOutcome> {
  const conflict = ['name', 'from'].find((name) => callerInput[name] !== undefined)
  if (callerInput['resume'] !== undefined && conflict !== undefined)
    refuse(`--resume cannot be used with --${conflict}`, 'Remove one of the two flags.')
  if (callerInput['from'] === undefined) requireLinux('field without --from')
  await using owner = await MeasurementHandle.open(FIELD, sides, callerInput)
  const folder = owner.resumed?.folder
  if (folder !== undefined) owner.pin({ name: basename(resolve(folder)) })
  const values = withDefaults(fieldOptions, readOptions(fieldOptions, owner.input))
  const options = { ...fieldOptionsFrom(owner.args, values), ...(folder && { resultsDir: folder }) }
  await requireWritableFolder(options.resultsDir)
  if (values.publish !== undefined)
    await refuseUnwritable(join(values.publish, FIELD_FILE), '--publish')
  const { measureField, readField, writeField } = await import('./measure-field.ts')
  // The stored runs are read before the builds start, so they must not change from here on.
  if (values.from === undefined && existsSync(options.resultsDir))
    await owner.lock(options.resultsDir)
  const measure = async () => {
    const context = await session.experimentContext()
    if (context.executor === undefined) await requireNetwork()
    return await measureField({ ...options, owner, ...context })
  }
  const isOwnFolder = isOwnResult(options.resultsDir)
  const result = values.from === undefined ? await measure() : await readField(values.from)
  const written = await writeField(result, options.resultsDir, values.publish, {
    isOwnFolder,
    from: values.from,
  })
  return { ...written, result, isInterrupted: session.signal.aborted }
}

function fieldOptionsFrom(
  sides: readonly string[],
  values: Values<typeof fieldOptions>,
): Omit<FieldOptions, 'signal' | 'observer'> {
  const { name, crashes, loss, target, rounds, jobs, timeLimit: timeLimitMs } = values
  const [nodes = DESIGN.nodes, ...moreSizes] = values.nodes
  rememberName(name)
  if (!/^[a-z0-9][\w.-]*$/i.test(name))
    refuse('--name must start with a letter or digit, followed by letters, digits, ".", "_" or "-"')
  if (target < 1000 || target > 30_000) refuse('--target must be between 1s and 30s')
  if (timeLimitMs !== undefined && (timeLimitMs < 60_000 || timeLimitMs > WEEK_MS))
    refuse('--time-limit must be between 1m and 168h')
  if (values.from !== undefined && sides.length > 0)
    refuse('--from renders the whole file: leave out the implementations')
  const { resultsDir, tracesDir } = foldersOf(values.out)
  return {
    sides: sides.length > 0 ? sides : DEFAULT_SIDES,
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
