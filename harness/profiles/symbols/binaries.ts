/** Adds information that perf lacks from the recorded binaries: inlined functions, Go names, and which code is the program's own. */

import { isKernel } from '../../../analysis/profiles/readers/perf-frames.ts'
import type { PerfScriptParser } from '../../../analysis/profiles/readers/perf-script.ts'
import type { PerfFrame } from '../../../analysis/readers/perf-line.ts'
import { objectName } from '../../../analysis/stacks/frame-name.ts'
import { layerOf } from '../../../analysis/stacks/layers.ts'
import { regroup } from '../../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { isNodeBinary } from '../process-runtime.ts'
import { demangled, inlinedFunctions } from './binutils.ts'
import { GoTable, isGoBinary } from './go-table.ts'
import { originRule } from './own-code.ts'
import type { FindMap } from './perf-map.ts'

/** The path at which an object can be read as it was recorded, if any. */
export type FindBinary = (object: string) => string | undefined

type Stack = readonly PerfFrame[]
type Binary = {
  /** The path that its frames get. */
  readonly object: string
  readonly elf: ElfFile
  readonly go: GoTable | undefined
  /** The names of the functions at each file offset, innermost first. */
  readonly names: ReadonlyMap<number, readonly string[]>
}

/** Many a member is named `node`. With this suffix, its frames are not taken for those of Node.js, also in a stored profile. */
const NOT_NODE_JS = '-member'

export async function symbolizedProfiles(
  parser: PerfScriptParser,
  find: FindBinary,
  findMap?: FindMap,
): Promise<Profile[]> {
  using openFiles = new DisposableStack()
  const binaries = new Map<string, Binary>()
  for (const [object, symbols] of symbolsByObject(parser.stacks())) {
    const layer = layerOf({ name: 'main', file: objectName(object) })
    const path = ['own', 'library', 'node'].includes(layer) ? find(object) : undefined
    const elf = path === undefined ? undefined : openFiles.use(ElfFile.open(path))
    if (path === undefined || elf === undefined || (layer === 'node' && isNodeBinary(elf))) continue
    const shown = layer === 'node' ? `/${objectName(object)}${NOT_NODE_JS}` : object
    binaries.set(object, { object: shown, ...(await readBinary(path, elf, symbols)) })
  }
  const rules = new Map(
    [...binaries.values()]
      .filter(({ object }) => layerOf({ name: 'main', file: objectName(object) }) === 'own')
      .map(({ object, elf }) => [objectName(object), originRule(elf)]),
  )
  // perf's own name may come from another process's file in /tmp.
  const withLatestName = (frame: PerfFrame): PerfFrame => {
    const nameAt = findMap?.(frame.object)
    return nameAt ? { ...frame, symbol: nameAt(frame.address) ?? '' } : frame
  }
  const profiles = await Promise.all(
    parser.end((stack) => withMissingFrames(stack.map(withLatestName), binaries)).map(demangled),
  )
  return profiles.map((profile) =>
    regroup(profile.title, profile.kind, [profile], {
      frame: (frame) => ({ ...frame, layer: rules.get(frame.file)?.(frame) ?? frame.layer }),
    }),
  )
}

/** A caller's address is that of the instruction after the call, which may belong to another inlined function. */
function offsetIn(stack: Stack, index: number): number {
  const callee = stack[index - 1]
  return (stack[index]?.address ?? 0) - (callee === undefined || isKernel(callee) ? 0 : 1)
}

/** perf's name at each file offset of each object. */
function symbolsByObject(stacks: readonly Stack[]): Map<string, Map<number, string>> {
  const objects = new Map<string, Map<number, string>>()
  for (const stack of stacks) {
    stack.forEach((frame, index) => {
      if (isKernel(frame) || !frame.object.startsWith('/')) return
      const symbols = objects.get(frame.object) ?? new Map<number, string>()
      objects.set(frame.object, symbols.set(offsetIn(stack, index), frame.symbol))
    })
  }
  return objects
}

async function readBinary(
  path: string,
  elf: ElfFile,
  symbols: ReadonlyMap<number, string>,
): Promise<Omit<Binary, 'object'>> {
  const addressOf = (offset: number) => elf.addressOf(offset) ?? 0
  if (isGoBinary(elf)) {
    try {
      const go = GoTable.read(elf)
      const names = [...symbols.keys()].map((at) => [at, go?.namesAt(addressOf(at)) ?? []] as const)
      return { elf, go, names: new Map(names) }
    } catch (error) {
      // If the table is damaged, the names from perf are kept.
      if (!(error instanceof RangeError)) throw error
      return { elf, go: undefined, names: new Map() }
    }
  }
  const addresses = elf.sections.has('.debug_info') ? [...symbols.keys()].map(addressOf) : []
  const inlined = await inlinedFunctions(path, addresses)
  const names = [...symbols].map(
    ([at, symbol]) => [at, [...(inlined.get(addressOf(at)) ?? []), symbol]] as const,
  )
  return { elf, go: undefined, names: new Map(names) }
}

/** Adds the frames that perf misses: inlined functions, and the caller of a Go function that has no stack frame. */
function withMissingFrames(stack: Stack, binaries: ReadonlyMap<string, Binary>): Stack {
  const leaf = stack.findIndex((frame) => !isKernel(frame))
  return stack.flatMap((frame, index) => {
    const binary = binaries.get(frame.object)
    const names = binary?.names.get(offsetIn(stack, index)) ?? []
    if (binary === undefined) return [frame]
    const { object } = binary
    if (names.length === 0) return [{ ...frame, object }]
    const caller = stack[index + 1]
    const skippedCaller =
      index === leaf && caller?.object === frame.object
        ? binary.go?.hiddenCaller(
            binary.elf.addressOf(frame.address) ?? 0,
            binary.elf.addressOf(caller.address) ?? 0,
          )
        : undefined
    return [...names, ...(skippedCaller === undefined ? [] : [skippedCaller])].map((symbol) => ({
      ...frame,
      object,
      symbol,
    }))
  })
}
