/** Finds the functions behind the change of one phase from two profiles, where Valgrind's counts cannot tell. */
import { sum } from 'simple-statistics'
import type { CostFunction } from '../../records/cost.ts'
import { OWN_LAYERS } from '../../records/layer-names.ts'
import { type Frame, isSampled, type Profile } from '../../stacks/profile.ts'
import { type Edit, isNamedAs, type SideSource } from '../metrics/changed-code.ts'
import { namingAsIn } from '../metrics/renames.ts'
import {
  baseName,
  CHANGED_SHARE_MIN,
  type Direction,
  FUNCTIONS_MAX,
  placeOf,
  type Sides,
} from './counted-functions.ts'

type Owned = { readonly frame: Frame; readonly weight: number; readonly samples: number }

/** With fewer samples of time, a function may be missing from the other profile by chance. */
const SAMPLES_MIN = 20
/** A function is named if its change is at least this part of the largest. */
const SIZE_MIN = 0.25

/**
 * The profiles are of CPU time, memory or goroutines. A weight belongs to the innermost function of the program, together
 * with the library code that it calls. A function that the commit changed comes first, as with counts.
 */
export function profiledFunctions(
  profiles: Sides<Profile>,
  work: number,
  { phase, sign }: Direction,
  source?: Sides<SideSource>,
): CostFunction[] {
  const { unit } = profiles.candidate
  const edits = source ? [...source.candidate.edits, ...source.base.edits] : []
  const editOf = (frame: Frame): Edit | undefined =>
    edits.find((edit) => mayBeIn(frame, edit) && isNamedAs(frame.name, edit))
  const totalOf = ({ threads }: Profile): number =>
    sum(threads.map(({ tree }) => sum([...tree.self])))
  const totalChange = sign * (totalOf(profiles.candidate) - totalOf(profiles.base))

  const baseProfile = baseWithNewFrames(profiles, source?.base)
  const changesAmong = (isOwner: (frame: Frame) => boolean) => {
    const [base, candidate] = [ownedIn(baseProfile, isOwner), ownedIn(profiles.candidate, isOwner)]
    const [cheaper, dearer] = sign > 0 ? [base, candidate] : [candidate, base]
    return [...dearer]
      .flatMap(([key, { frame, weight, samples }]) => {
        const size = weight - (cheaper.get(key)?.weight ?? 0)
        // Samples of time are noisy, so a function must have at least doubled or halved.
        const isNoise =
          isSampled(profiles.candidate) && (samples < SAMPLES_MIN || size < weight / 2)
        const [before = 0, after = 0] = [base.get(key)?.weight, candidate.get(key)?.weight]
        return size <= 0 || isNoise
          ? []
          : [{ frame, size, base: before / work, candidate: after / work }]
      })
      .sort((a, b) => b.size - a.size)
  }
  const innermost = changesAmong(
    (frame) => OWN_LAYERS.includes(frame.layer) || editOf(frame) !== undefined,
  )
  const largest = innermost[0]?.size ?? 0
  const changed = changesAmong((frame) => editOf(frame) !== undefined).filter(
    ({ size }) => size >= CHANGED_SHARE_MIN * Math.max(totalChange, largest),
  )
  const others = innermost.filter(
    ({ frame, size }) =>
      size >= SIZE_MIN * largest && !changed.some((one) => one.frame.name === frame.name),
  )
  return [...changed, ...others].slice(0, FUNCTIONS_MAX).map(({ frame, base, candidate }) => {
    const { name, file, line } = frame
    const edit = editOf(frame)
    return {
      name,
      phase,
      base,
      candidate,
      unit: unit === 'bytes' || unit === 'goroutines' ? unit : 'seconds',
      ...(edit ? placeOf(edit) : line > 0 && { file: baseName(file), line }),
    }
  })
}

/**
 * The functions of the headline's phase from both instruments, and then the others. The profile measures what has changed, so it
 * leads, unless only the counts have found a function of the commit. Their line numbers also reveal one that was inlined.
 */
export function withCountedFunctions(
  profiled: readonly CostFunction[],
  counted: readonly CostFunction[],
): CostFunction[] {
  const [first] = profiled
  if (first === undefined || first.isChanged) return [...profiled, ...counted]
  const leads = (one: CostFunction): boolean =>
    one.isChanged === true &&
    one.phase === first.phase &&
    one.hasFeatures === first.hasFeatures &&
    // If the profile has it too, it has shown that its part is small.
    !profiled.some(({ name }) => name === one.name)
  return [...counted.filter(leads), ...profiled, ...counted.filter((one) => !leads(one))]
}

/**
 * A dependency that the repository has forked or vendored is a library in a profile, which has no whole paths. The names of its
 * file and folder tell it from a namesake in another library.
 */
function mayBeIn({ layer, file }: Frame, { path }: Edit): boolean {
  if (OWN_LAYERS.includes(layer)) return true
  if (layer === 'stdlib' || baseName(file) !== baseName(path)) return false
  const folder = path
    .split('/')
    .slice(0, -1)
    .findLast((name) => name !== 'src')
  return folder !== undefined && file.includes(folder)
}

/** A function that was renamed, or moved to another file, gets the candidate's frame. Otherwise its whole weight would look new. */
function baseWithNewFrames(
  { base, candidate }: Sides<Profile>,
  source: SideSource | undefined,
): Profile {
  const nameOf = namingAsIn(candidate.frames, source?.newNames)
  const [oldKeys, newKeys] = [new Set(base.frames.map(keyOf)), new Set(candidate.frames.map(keyOf))]
  const added = Map.groupBy(
    candidate.frames.filter((frame) => !oldKeys.has(keyOf(frame))),
    ({ name }) => name,
  )
  const frames = base.frames.map((frame) =>
    newKeys.has(keyOf(frame))
      ? frame
      : (added.get(nameOf(frame.name))?.find(({ layer }) => layer === frame.layer) ?? frame),
  )
  return { ...base, frames }
}

function keyOf({ file, name }: Frame): string {
  return `${baseName(file)} ${name}`
}

/** By file and name. */
function ownedIn(
  { frames, threads }: Profile,
  isOwner: (frame: Frame) => boolean,
): Map<string, Owned> {
  const owned = new Map<string, Owned>()
  const ownerFrames = frames.map((frame) => (isOwner(frame) ? frame : undefined))
  for (const { tree } of threads) {
    const owners: (Frame | undefined)[] = []
    tree.frames.forEach((index, node) => {
      const frame = ownerFrames[index] ?? owners[tree.parents[node] ?? 0]
      owners[node] = frame
      if (frame === undefined || frames[index]?.isWaiting) return
      const key = keyOf(frame)
      const { weight = 0, samples = 0 } = owned.get(key) ?? {}
      owned.set(key, {
        frame,
        weight: weight + (tree.self[node] ?? 0),
        samples: samples + (tree.samples[node] ?? 0),
      })
    })
  }
  return owned
}
