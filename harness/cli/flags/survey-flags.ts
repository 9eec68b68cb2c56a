/** What `compare` measures where there are more than two sides, or where flags are swept. */
import type { Interfaces } from '@oclif/core'
import { implementationNamed } from '../../cluster/implementations/registry.ts'
import type { PointOptions } from '../../compare/survey/measure-survey.ts'
import { UserError } from '../../machine/errors.ts'
import { checkedProtocol, settingsFrom } from './cluster-flags.ts'
import type { compareFlags } from './compare-flags.ts'
import { blockRunOptionsFrom, measureFlags } from './measure-flags.ts'
import { variationsOf } from './sweep-flag.ts'

export type CompareFlags = Interfaces.InferredFlags<typeof compareFlags>
export type PlannedPoint = PointOptions & { readonly settings: Readonly<Record<string, string>> }

const { seed: _s, resume: _r, out: _o, quiet: _q, jobs: _j, spans: _t, ...SWEPT } = measureFlags
/** They ask for a verdict on two sides. */
const OF_TWO_SIDES = ['aa', 'primary', 'normalize', 'fail-on', 'csv'] as const

/**
 * Every side with every combination of what is swept. `argv`: the command line; `read` reads it again with more at its end. What means
 * nothing to a side is left out, and `note` says so.
 */
export async function pointsFrom(
  sides: readonly string[],
  flags: CompareFlags,
  argv: readonly string[],
  read: (more: readonly string[]) => Promise<CompareFlags>,
  note: (text: string) => void,
): Promise<PlannedPoint[]> {
  const foreign = OF_TWO_SIDES.find((name) => flags[name])
  if (foreign !== undefined) {
    throw new UserError(`--${foreign} requires exactly two sides and no --sweep`, { exitCode: 2 })
  }
  if (flags.measure === false) {
    throw new UserError('--no-measure cannot be used with --sweep or more than two sides', {
      exitCode: 2,
    })
  }
  if (sides.length === 0) {
    throw new UserError('there is nothing to measure: name a commit or an implementation', {
      suggestion: 'Example: swimbench compare serf memberlist --sweep nodes=8,32',
      exitCode: 2,
    })
  }
  const points: PlannedPoint[] = []
  const told = new Set<string>()
  /** Where a default is spelt out, two points are one. */
  const planned = new Set<string>()
  for (const { settings, args } of variationsOf(flags.sweep, SWEPT, argv)) {
    const varied = args.length === 0 ? flags : await read(args)
    for (const side of sides) {
      const implementation = implementationNamed(side)
      try {
        const ownSettings = checkedProtocol(varied, implementation)
        const runOptions = { ...(await blockRunOptionsFrom(varied)), ...ownSettings }
        const identity = JSON.stringify([side, runOptions])
        if (planned.has(identity)) continue
        planned.add(identity)
        points.push({
          side,
          settings,
          runOptions,
          settingsFor: (one) => settingsFrom(varied, one),
        })
      } catch (error) {
        // What was asked of all has to mean something to all.
        if (!(error instanceof UserError) || args.length === 0) throw error
        if (!told.has(error.message)) note(`Skipped: ${error.message}.`)
        told.add(error.message)
      }
    }
  }
  return points
}
