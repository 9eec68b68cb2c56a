/** Looks up a subject: a built-in implementation by name, a folder, an adapter file, or a command. */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { closest } from '../machine/closest.ts'
import { checkoutAround } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import type { Adapter } from './adapter.ts'
import { commandLine } from './command-line.ts'
import type { Implementation, KnownImplementation } from './implementation.ts'
import { LIBRARIES } from './libraries.ts'
import { swimbench } from './own-agent.ts'
import { ADAPTER_FILE, hasAdapter, isFolder, nearestFolder } from './project-folder.ts'
import { alertmanager } from './servers/alertmanager.ts'
import { consul } from './servers/consul.ts'
import { valkey } from './servers/valkey.ts'
import { commandsIn } from './typed-commands.ts'
import { adapterObject, userAdapter } from './user/find-adapter.ts'

/** A built-in name, a command, the path of a folder or an adapter file, an adapter object, or one of these after lookup. */
export type SubjectSpec = string | Adapter | Implementation

/** The built-in implementations besides our agent. */
export const KNOWN: readonly KnownImplementation[] = [...LIBRARIES, consul, alertmanager, valkey]

export const ALL_BUILT_IN: readonly Implementation[] = [swimbench, ...KNOWN]
/** Characters that occur in commands but never in a name. */
const COMMAND_CHARACTER = /[\s{]|^\.{0,2}\//
/** `memberlist@../checkout`, `memberlist@v0.5.0` */
const NAME_AT_VERSION = /^([a-z]+)@(.+)$/
const MEMBER_PLACEHOLDER =
  /\{(?:address|host|port|index|name|advertise|(?:seed|peer)(?:s|Ports)|seed(?:Host|Port)?)\}/

/** By name, folder, adapter file or command; undefined for anything else, such as a stored run or a commit. */
export function implementationNamed(spec: string, folder?: string): Implementation | undefined {
  const builtInMatch = ALL_BUILT_IN.find(({ name }) => name === spec)
  if (builtInMatch !== undefined) return builtInMatch
  if (MEMBER_PLACEHOLDER.test(spec) || commandsIn(spec).length > 1) return commandLine(spec, folder)
  if (isFolder(spec))
    return hasAdapter(spec) ? userAdapter(join(spec, ADAPTER_FILE)) : implementationIn(spec)
  const [, name, versionOrPath] = NAME_AT_VERSION.exec(spec) ?? []
  const versioned =
    versionOrPath === undefined
      ? undefined
      : KNOWN.find((candidate) => candidate.name === name)?.at?.(versionOrPath)
  return versioned ?? userAdapter(spec, folder)
}

/** Whether it is a built-in name, with or without a version. */
export function isBuiltInName(spec: string): boolean {
  const name = NAME_AT_VERSION.exec(spec)?.[1] ?? spec
  return ALL_BUILT_IN.some((one) => one.name === name)
}

/** The built-in implementation that the folder is a checkout of, built from that folder. */
export function implementationIn(folder: string): KnownImplementation | undefined {
  return KNOWN.find((candidate) => candidate.isIn?.(folder))?.at?.(resolve(folder))
}

/** The nearest folder, from `start` up, that has an adapter or is a library's checkout. Loads no adapter. */
export function subjectFolder(start: string): string | undefined {
  return nearestFolder(start, (one) => hasAdapter(one) || implementationIn(one) !== undefined)
}

/** Builds and starts nothing. Relative paths start in `folder`, by default the working directory. */
export function findImplementation(spec: SubjectSpec, folder?: string): Implementation {
  if (typeof spec !== 'string') return isImplementation(spec) ? spec : adapterObject(spec)
  const implementation = implementationNamed(spec, folder)
  if (implementation !== undefined) return implementation
  if (isFolder(spec)) refuseFolder(spec)
  if (COMMAND_CHARACTER.test(spec) || (spec.includes('/') && existsSync(spec)))
    return commandLine(spec, folder)
  const names = ALL_BUILT_IN.map(({ name }) => name)
  const closestName = closest(spec, names)
  const commitAdvice =
    checkoutAround('.') === undefined
      ? ''
      : ` A commit is not a subject: check it out and pass "${subjectFolder('.') ?? '.'}", or run swimbench compare ${shellWord(spec)}`
  refuse(
    `unknown implementation ${spec}`,
    closestName === undefined
      ? `Use ${names.join(', ')}, a folder, an adapter file such as ./mine.ts, or a command such as './mine --bind {address} --join {seeds}'.${commitAdvice}`
      : `Did you mean ${closestName}?`,
  )
}

/** Explains how to make the folder a subject. */
export function refuseFolder(folder: string): never {
  const parent = subjectFolder(folder)
  refuse(
    `${resolve(folder)} has no ${ADAPTER_FILE}, and is not a checkout of a built-in library`,
    parent === undefined
      ? `To write an adapter, run this in the project: swimbench doctor './mine --bind {address} --join {seeds}' --save`
      : `Name the root of the project: ${shellWord(parent)}`,
  )
}

function isImplementation(value: unknown): value is Implementation {
  return typeof value === 'object' && value !== null && 'knobs' in value && 'open' in value
}
