/** The size of a cluster whose program can start only so many members. */
import type { MemberProgram } from './implementation.ts'
import { membersMaxOf, membersOf } from './typed-commands.ts'

type Program = Pick<MemberProgram, 'typedCommand' | 'adapted'>
type Placing = { readonly basePort?: number | undefined; readonly network?: string | undefined }

/** The most members that the typed commands or the adapter's list of ports can start. That list may be overruled by a flag. */
export function roomFor(program: Program, { basePort, network }: Placing = {}): number {
  const ports = basePort || network === 'virtual' ? undefined : program.adapted?.adapter.ports
  const ofPorts = typeof ports === 'object' ? ports.length : undefined
  return membersMaxOf(program.typedCommand) ?? ofPorts ?? Number.POSITIVE_INFINITY
}

/** The number of members without `--nodes`. */
export function defaultSize(program: Program, usual: number, placing?: Placing): number {
  return Math.min(membersOf(program.typedCommand) ?? usual, roomFor(program, placing))
}
