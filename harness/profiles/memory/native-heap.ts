/** The memory of a C, C++ or Rust program. Valgrind's Massif replaces malloc, and records the stack of every call. */
import { readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type CallSite,
  memoryTreeProfiles,
  parseMemoryTree,
} from '../../../analysis/profiles/readers/memory-tree.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { objectName } from '../../../analysis/stacks/frame-name.ts'
import { layerOf } from '../../../analysis/stacks/layers.ts'
import { regroup } from '../../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { UserError } from '../../machine/errors.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { readText } from '../../machine/process-info.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { callgrindAvailability, sendToValgrind } from '../../machine/tools/valgrind.ts'
import { onDisk, viewOf } from '../../machine/views/view.ts'
import { demangled, inlinedFunctions } from '../symbols/binutils.ts'
import { type OriginRule, originRule } from '../symbols/own-code.ts'
import { type MemoryProfiler, type Reading, watchReadings } from './memory-profiler.ts'

type Mapping = {
  readonly start: number
  readonly end: number
  readonly offset: number
  readonly path: string
}

const COMMAND_MS_MAX = 120_000
const USE_MALLOC = "Build the program with the system's malloc, linked dynamically."
/** Text from the error messages of these allocators, which a stripped program has too. */
const OWN_ALLOCATOR = /<(jemalloc)>: |\b(mimalloc): /

/** `scratch` takes Valgrind's logs, reports and control pipes. */
export async function valgrindProfiler(scratch: string): Promise<MemoryProfiler> {
  const version = requireAvailable(await callgrindAvailability(thisMachine()))
  const prefix = [
    'valgrind',
    // A user's .valgrindrc and VALGRIND_OPTS are meant for other tools.
    '--command-line-only=yes',
    ...['--tool=massif', '--xtree-memory=full', '--depth=100', '--read-inline-info=no'],
    ...['--trace-children=yes', '--fair-sched=yes', '--quiet'],
    // Massif's own snapshots and its reports at the exit are not used.
    ...['--peak-inaccuracy=100', '--detailed-freq=1000000'],
    ...['--massif-out-file=/dev/null', '--xtree-memory-file=/dev/null'],
    // Valgrind expands % in this name.
    `--log-file=${join(scratch.replaceAll('%', '%%'), 'log.%p')}`,
    `--vgdb-prefix=${join(scratch, 'vgdb')}`,
  ]
  return {
    name: 'valgrind',
    version,
    launch: { prefix },
    inflatesResident: true,
    watch: (target) => watchReadings(target, (isLast) => readValgrind(target.pid, scratch, isLast)),
    failureAdvice: () => failureAdvice(scratch),
  }
}

/** `isLast` refuses a program that has never called malloc. */
export async function readValgrind(
  pid: number,
  scratch: string,
  isLast: boolean,
): Promise<Reading> {
  // The extension selects Massif's format, which has whole stacks.
  const path = join(scratch, 'memory.ms')
  await sendToValgrind(scratch, pid, ['xtmemory', path], { timeoutMs: COMMAND_MS_MAX, bound: true })
  const atMs = performance.now()
  // Valgrind reports no error if it could write only a part of the file.
  await refuseFullDisk(path)
  const mappings = codeMappings(pid)
  const stacks = parseMemoryTree(await readFile(path, 'utf8'))
  if (isLast && stacks.length === 0)
    throw new UserError('Valgrind saw no call of malloc', { suggestion: USE_MALLOC })
  const addresses = new Set(stacks.flatMap(({ calls }) => calls.map(({ address }) => address)))
  const parsed = memoryTreeProfiles(stacks, await callSites([...addresses], mappings))
  const { rules, warnings } = examineExecutables(mappings)
  const profiles = (await Promise.all(parsed.map(demangled))).map((one) => withOrigins(one, rules))
  return { profiles, raw: [], warnings, intervalBytes: 1, atMs }
}

/** Inlined functions are looked up as for perf. Valgrind cannot name those of a program with link-time optimization. */
async function callSites(
  addresses: readonly number[],
  mappings: readonly Mapping[],
): Promise<Map<number, CallSite>> {
  const sites = new Map<number, CallSite>()
  for (const { start, end, offset, path } of mappings) {
    const file = objectName(path)
    const inside = addresses.filter((address) => address >= start && address < end)
    const isSystem = layerOf({ name: 'main', file }) === 'stdlib'
    using elf = isSystem || inside.length === 0 ? undefined : ElfFile.open(path)
    const linkedAt = (address: number): number => elf?.addressOf(address - start + offset) ?? 0
    const hasDebugInfo = elf?.sections.has('.debug_info')
    const inlined = await inlinedFunctions(path, hasDebugInfo ? inside.map(linkedAt) : [])
    for (const address of inside)
      sites.set(address, { file, inlined: inlined.get(linkedAt(address)) ?? [] })
  }
  return sites
}

/** The files whose code the process has mapped, except Valgrind's own. */
function codeMappings(pid: number): Mapping[] {
  const lines = readText(`/proc/${pid}/maps`).matchAll(/^(\w+)-(\w+) r.x. (\w+) \S+ \d+ +(\/.*)$/gm)
  return [...lines]
    .map(([, start, end, offset, path = '']) => ({
      start: Number(`0x${start}`),
      end: Number(`0x${end}`),
      offset: Number(`0x${offset}`),
      path: onDisk(path, viewOf(pid)),
    }))
    .filter(({ path }) => !/^(?:massif|vgpreload_\w+)-/.test(objectName(path)))
}

function examineExecutables(mappings: readonly Mapping[]): {
  readonly rules: ReadonlyMap<string, OriginRule>
  readonly warnings: Finding[]
} {
  const rules = new Map<string, OriginRule>()
  const warnings: Finding[] = []
  for (const path of new Set(mappings.map((one) => one.path))) {
    const file = objectName(path)
    using elf = layerOf({ name: 'main', file }) === 'own' ? ElfFile.open(path) : undefined
    if (elf === undefined) continue
    rules.set(file, originRule(elf))
    const [, ...names] = OWN_ALLOCATOR.exec(elf.section('.rodata').toString('latin1')) ?? []
    if (names.length > 0) {
      const message = `${file} contains ${names.join('')}, whose memory is missing unless it is called as malloc`
      warnings.push({ code: 'own-allocator', message, advice: USE_MALLOC })
    }
    if (!elf.sections.has('.symtab')) {
      const message = `${file} is stripped, so most of its functions have no names`
      warnings.push({ code: 'stripped', message, advice: 'Use a build with symbols.' })
    }
  }
  return { rules, warnings }
}

function withOrigins(profile: Profile, rules: ReadonlyMap<string, OriginRule>): Profile {
  return regroup(profile.title, profile.kind, [profile], {
    frame: (frame) => ({ ...frame, layer: rules.get(frame.file)?.(frame) ?? frame.layer }),
  })
}

/** With `--quiet`, Valgrind logs only its complaints. */
function failureAdvice(scratch: string): string {
  const complaint = readdirSync(scratch)
    .filter((name) => name.startsWith('log.'))
    .flatMap((name) => readText(join(scratch, name)).split('\n'))
    .map((line) => line.replace(/^(?:==|--)\d+(?:==|--)/, '').trim())
    .find((line) => line !== '')
  const quote = complaint === undefined ? '' : ` (it logged: ${complaint})`
  return `the member ran under Valgrind, which may be the cause${quote}`
}
