/** What can be measured: implementations that are known by name, adapter files, and commands. */
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'
import { commandLine } from './command-line.ts'
import type { Implementation, KnownImplementation } from './implementation.ts'
import { LIBRARIES } from './libraries.ts'
import { swimbench } from './own-agent.ts'
import { alertmanager } from './servers/alertmanager.ts'
import { consul } from './servers/consul.ts'
import { valkey } from './servers/valkey.ts'
import { userAdapter } from './user/find-adapter.ts'
import { installedVersion } from './versions.ts'

/** Those of others. */
export const KNOWN: readonly KnownImplementation[] = [...LIBRARIES, consul, alertmanager, valkey]

const ALL: readonly Implementation[] = [swimbench, ...KNOWN]
/** No name has one of these. */
const OF_COMMANDS = /[\s/{]/
/** `memberlist@../checkout`, `memberlist@v0.5.0` */
const AT = /^([a-z]+)@(.+)$/
const HAS_PLACES = /\{(?:address|port)\}/

/** By name, adapter file or command; undefined for anything else, such as a stored run or a commit. */
export function implementationNamed(asked: string): Implementation | undefined {
  const known = ALL.find(({ name }) => name === asked)
  if (known !== undefined) return known
  if (HAS_PLACES.test(asked)) return commandLine(asked)
  const [, name, place] = AT.exec(asked) ?? []
  const versioned =
    place === undefined ? undefined : KNOWN.find((one) => one.name === name)?.at?.(place)
  return versioned ?? userAdapter(asked)
}

/** The one whose source a folder has. */
export async function implementationIn(folder: string): Promise<KnownImplementation | undefined> {
  for (const one of KNOWN) if (await one.isIn?.(folder)) return one.at?.(folder)
  return undefined
}

/** What is installed of it; undefined where nobody can say. */
export async function versionOf(implementation: Implementation): Promise<string | undefined> {
  return 'findVersion' in implementation
    ? installedVersion(implementation as KnownImplementation)
    : undefined
}

/** Whatever somebody asks to be measured: a name, or a command in quotes. */
export function findImplementation(asked: string): Implementation {
  const named = implementationNamed(asked)
  if (named !== undefined) return named
  if (OF_COMMANDS.test(asked)) return commandLine(asked)
  const names = ALL.map(({ name }) => name)
  const near = closest(asked, names)
  throw new UserError(`unknown implementation ${asked}`, {
    suggestion:
      near === undefined
        ? `Use ${names.join(', ')}, an adapter file such as ./mine.ts, or a command such as './mine --bind {address} --join {seeds}'.`
        : `Did you mean ${near}?`,
    exitCode: 2,
  })
}
