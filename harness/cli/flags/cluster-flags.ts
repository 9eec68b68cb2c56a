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
    summary: 'Agents in the cluster.',
    default: 4,
    min: 2,
    max: 1000,
    helpValue: '<n>',
  }),
  'base-port': Flags.integer({
    summary: 'Port of the first agent, the others follow. 0 takes free ones.',
    description: 'By default 9000, or free ones where that is taken.',
    min: 0,
    max: 65_535,
    helpValue: '<port>',
  }),
}

export const transportFlag = Flags.option({
  summary: 'What carries datagrams.',
  description:
    'ffi: system calls through FFI, for Linux. dgram: node:dgram, everywhere. auto: ffi where it works, else dgram.',
  options: TRANSPORTS,
  default: 'auto' as TransportChoice,
})()

export const keyFileFlag = Flags.string({
  summary: 'The key of the cluster to join: a file that its members share.',
  helpValue: '<file>',
})

export const seedFlag = Flags.integer({
  summary: 'Seed of every random choice; a new one by default.',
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
    suggestion: 'swimbench run --help explains the knobs.',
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
