/** The flags that say what cluster to start, and the checks that need more than one of them. */
import { randomInt } from 'node:crypto'
import { Flags } from '@oclif/core'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { TRANSPORTS, type TransportChoice } from '../../../agent/transport/transport.ts'
import type { Implementation, Setting } from '../../cluster/implementations/implementation.ts'
import { UserError } from '../../machine/errors.ts'
import { type ChosenProtocol, inFlagWords, protocolFrom, turnedKnobs } from './knobs.ts'

const SEED_MAX = 2 ** 32 - 1

export const clusterFlags = {
  nodes: Flags.integer({
    char: 'n',
    summary: 'Number of members in the cluster.',
    default: 4,
    min: 2,
    max: 1000,
    helpValue: '<n>',
  }),
  'base-port': Flags.integer({
    summary: 'First port of a consecutive range, one per agent. 0 picks free ports.',
    description: 'The default is 9000, or free ports if that range is in use.',
    min: 0,
    max: 65_535,
    helpValue: '<port>',
  }),
}

export const transportFlag = Flags.option({
  summary: 'UDP transport implementation.',
  description:
    'ffi: direct system calls (Linux only). dgram: node:dgram (any platform). auto: ffi if available, otherwise dgram.',
  options: TRANSPORTS,
  default: 'auto' as TransportChoice,
})()

export const keyFileFlag = Flags.string({
  summary: 'File containing the shared key of the cluster.',
  helpValue: '<file>',
})

export const seedFlag = Flags.integer({
  summary: 'Random seed (default: a new seed each time).',
  min: 0,
  max: SEED_MAX,
  helpValue: '<n>',
  default: async () => randomInt(SEED_MAX),
  defaultHelp: async () => undefined,
  noCacheDefault: true,
})

/** The protocol that the flags describe, or the reasons why nobody can run it. */
export function checkedProtocol(
  flags: Readonly<Record<string, unknown>>,
  implementation?: Implementation,
): ChosenProtocol {
  const chosen = protocolFrom(flags, implementation)
  const problems = configProblems(chosen.protocol).map(inFlagWords)
  if (problems.length === 0) return chosen
  throw new UserError(problems.join('; '), {
    suggestion: 'See swimbench run --help for the protocol settings.',
    exitCode: 2,
  })
}

/** The same, and which of it somebody wants: an implementation may have defaults of its own for the rest. */
export function settingsFrom(
  flags: Readonly<Record<string, unknown>>,
  implementation: Implementation,
): ChosenProtocol & { readonly turned: readonly Setting[] } {
  const turned = Object.keys(turnedKnobs(flags)) as Setting[]
  return { ...checkedProtocol(flags, implementation), turned }
}
