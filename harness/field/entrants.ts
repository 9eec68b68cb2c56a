/** Builds the implementations of a field comparison, and works out their default and tuned settings. */

import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom, type PresetName } from '../../agent/protocol/presets.ts'
import { targetRange } from '../../analysis/field/standings.ts'
import type { Design, Entry, Field, Variant } from '../../analysis/records/field.ts'
import { maskCommand } from '../machine/credentials.ts'
import { UserError } from '../machine/errors.ts'
import { isRegular } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { Setting } from '../subjects/adapter.ts'
import type { Fingerprint } from '../subjects/fingerprint.ts'
import type { Implementation } from '../subjects/implementation.ts'
import { ALL_BUILT_IN, findImplementation } from '../subjects/registry.ts'
import { openSubject, type Subject } from '../subjects/subject.ts'

export type Setup = Pick<RunOptions, 'preset' | 'protocol' | 'program'>
export type Entrant = {
  readonly entry: Entry
  readonly setups: ReadonlyMap<Variant, Setup>
  readonly files: Fingerprint
}

type Note = (text: string) => void

/** An unknown name is an error. An implementation that cannot be built or found is only reported. */
export async function openEntrants(
  sides: readonly string[],
  design: Design,
  note: Note,
  signal: AbortSignal,
): Promise<Pick<Field, 'unavailable'> & { readonly entrants: Entrant[] }> {
  const resolvedSides = [...new Set(sides)].map(findSide)
  const entrants: Entrant[] = []
  const unavailable: Field['unavailable'] = []
  for (const side of resolvedSides) {
    if (signal.aborted) break
    const sidesWithSameName = resolvedSides.filter((one) => one.name === side.name)
    const name =
      sidesWithSameName.length > 1
        ? `${side.name} #${sidesWithSameName.indexOf(side) + 1}`
        : side.name
    try {
      entrants.push(await openEntrant({ ...side, name }, design, note))
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      note(`Skipping ${name}: ${error.message}. ${error.suggestion ?? ''}`)
      unavailable.push({ name, reason: publishable(error.message) })
    }
  }
  return { entrants, unavailable }
}

type ResolvedSide = {
  readonly side: string
  readonly name: string
  readonly implementation: Implementation
  readonly preset: PresetName | undefined
}

/** A built-in name with a preset: `swimbench:resilient`, `memberlist@v0.7.0:wan`. */
const WITH_PRESET = /^([a-z]+(?:@[\w.-]+)?):([a-z]+)$/

function findSide(argument: string): ResolvedSide {
  const [, side = argument, presetName] = WITH_PRESET.exec(argument) ?? []
  const implementation = findImplementation(side)
  const { name, presets } = implementation
  const preset = presets.find((one) => one === presetName)
  if (presetName !== undefined && preset === undefined) {
    refuse(
      `${name} has no preset ${presetName}`,
      presets.length > 0 ? `Use ${presets.join(', ')}.` : `Leave out ":${presetName}".`,
    )
  }
  return { side, implementation, preset, name: publishable(preset ? `${name}:${preset}` : name) }
}

async function openEntrant(
  { side, name, implementation, preset: requestedPreset }: ResolvedSide,
  design: Design,
  note: Note,
): Promise<Entrant> {
  const { knobs, configure = configFrom } = implementation
  const subject = await openSubject(implementation, { preset: requestedPreset, note })
  const { program, preset: subjectPreset } = subject
  const preset = subjectPreset ?? 'lan'
  const warmupS = Math.max(design.settleS, subject.warmupMs / 1000)
  const predictS = (changes: Changes): [number, number] | null => {
    const range = program.predictDetection?.(
      configure(preset, changes),
      design.nodes,
      1000 * warmupS,
    )
    return range === undefined
      ? null
      : [Math.round(range.minMs) / 1000, Math.round(range.maxMs) / 1000]
  }
  const setups = new Map<Variant, Setup>()
  const setUp = async (variant: Variant, changes: Changes) => {
    const { protocol, program: openedProgram } =
      variant === 'defaults'
        ? subject
        : await openSubject(implementation, { changed: changes, note })
    // Decoding packets costs CPU, and only some implementations have a decoder.
    const { decoder: _, ...programWithoutDecoder } = openedProgram
    setups.set(variant, {
      preset: subjectPreset,
      protocol,
      program: { ...programWithoutDecoder, commit: null },
    })
    const settings = Object.fromEntries(
      [...program.settings, ...knobs].flatMap((key) =>
        protocol[key] === undefined ? [] : [[key, protocol[key]] as const],
      ),
    )
    return { settings, predictedS: predictS(changes) }
  }
  const tuning = requestedPreset === undefined ? tune(knobs, predictS, design.targetS) : 'preset'
  const entry: Entry = {
    name,
    version: versionOf(program),
    fingerprint: await fingerprintOf(side),
    isOurs: program.isOurs,
    warmupS,
    notes: [...(program.notes ?? [])],
    notGuaranteed: { ...subject.guarantees?.notGuaranteed },
    defaults: await setUp('defaults', {}),
    tuned: typeof tuning === 'string' ? tuning : await setUp('tuned', tuning),
  }
  return { entry: withCauses(entry), setups, files: await subject.fingerprint() }
}

/** Only built-in implementations have no fingerprint. */
export function withCauses(entry: Entry): Entry {
  const [name, preset] = entry.name.split(':')
  const { facts } = ALL_BUILT_IN.find((one) => one.name === name) ?? {}
  const causes = preset ? facts?.presetCauses?.[preset as PresetName] : facts?.causes
  return causes && entry.fingerprint === null ? { ...entry, causes } : entry
}

function versionOf({ commit, version }: Subject['program']): string | null {
  if (commit !== null) return `${commit.sha.slice(0, 7)}${commit.dirty ? '-dirty' : ''}`
  return version === undefined ? null : publishable(version)
}

/** The published fingerprint: a hash of a command or an adapter's path, and of the files it names. */
async function fingerprintOf(side: string): Promise<string | null> {
  if (/^\w+(@[\w.-]+)?$/.test(side)) return null
  const hash = createHash('sha256').update(maskCommand(side))
  const files = [side, ...side.split(/[\s@]+/)].filter(
    (word) => existsSync(word) && isRegular(word),
  )
  for (const file of new Set(files)) hash.update(await readFile(file))
  return hash.digest('hex').slice(0, 12)
}

export type Changes = Partial<ProtocolConfig>

/** In order of preference. The suspicion timeout comes first because it usually leaves traffic unchanged. */
const TUNABLE_SETTINGS = ['suspicionMs', 'probeIntervalMs', 'gossipIntervalMs'] as const
const STEP_MS = 50

/** Finds the value of one setting at which the middle of the predicted detection times is the target. */
export function tune(
  available: readonly Setting[],
  predictS: (changes: Changes) => readonly [number, number] | null,
  targetS: number,
): Changes | 'on-target' | 'untunable' {
  const errorS = (changes: Changes) => {
    try {
      const range = predictS(changes)
      if (range !== null) return Math.abs((range[0] + range[1]) / 2 - targetS)
    } catch (error) {
      // Adapters refuse values that their program cannot express.
      if (!(error instanceof UserError)) throw error
    }
    return Number.POSITIVE_INFINITY
  }
  const toleranceS = targetRange(targetS)[1] - targetS
  if (errorS({}) <= toleranceS) return 'on-target'
  for (const setting of TUNABLE_SETTINGS.filter((one) => available.includes(one))) {
    let best: Changes = {}
    for (let valueMs = STEP_MS; valueMs <= 1000 * targetS; valueMs += STEP_MS) {
      if (errorS({ [setting]: valueMs }) < errorS(best)) best = { [setting]: valueMs }
    }
    if (errorS(best) <= toleranceS) return best
  }
  return 'untunable'
}

/** The first line of a message, without credentials, URLs or the folders of absolute paths. */
export function publishable(text: string): string {
  return maskCommand(text.split('\n', 1).join(''))
    .replace(/\bhttps?:\/\/\S+/g, '(URL)')
    .replace(/(?<![\w.])\/(?:[^\s/]+\/)+/g, '')
}
