/** Encodes a profile in Google's pprof format, without compression. Grafana, Parca and speedscope can read it. */
import { Function as PprofFunction, Profile as PprofProfile, StringTable } from 'pprof-format'
import { type Profile, type ProfileKind, stackOf, type WeightUnit } from '../../stacks/profile.ts'

/** pprof's names for the count and the weight of a sample. */
const SAMPLE_TYPES: Readonly<Record<ProfileKind, readonly [string, string]>> = {
  'on-cpu': ['samples', 'cpu'],
  wall: ['samples', 'wall'],
  'off-cpu': ['samples', 'off_cpu'],
  heap: ['inuse_objects', 'inuse_space'],
  allocations: ['alloc_objects', 'alloc_space'],
  goroutines: ['goroutine', 'goroutine'],
}
/** The type of the weight, for the units that a kind does not imply. */
const WEIGHT_TYPES: Partial<Record<WeightUnit, string>> = {
  cycles: 'cycles',
  events: 'events',
  unknown: 'weight',
}

/** Bytes of the protocol buffer; files are expected to be gzipped. */
export function encodePprof(profile: Profile): Uint8Array {
  const strings = new StringTable()
  const text = (value: string) => strings.dedup(value)
  const [countType, weightType] = SAMPLE_TYPES[profile.kind]
  const { unit } = profile
  const hasCounts = profile.counts !== 'records'
  const hasWeights = unit !== 'samples' && unit !== 'goroutines'
  // pprof has only whole numbers.
  const hasFractions = profile.threads.some(({ tree }) => !tree.self.every(Number.isInteger))
  const scale = unit === 'seconds' ? 1e9 : unit === 'unknown' && hasFractions ? 1e6 : 1
  const sampleType = hasCounts ? [{ type: text(countType), unit: text('count') }] : []
  if (hasWeights) {
    const unitName = unit === 'seconds' ? 'nanoseconds' : unit === 'bytes' ? unit : 'count'
    sampleType.push({ type: text(WEIGHT_TYPES[unit] ?? weightType), unit: text(unitName) })
  }
  const sample = profile.threads.flatMap(({ name, tid, tree }) => {
    const label = [{ key: text('thread'), str: text(name) }]
    const ids = tid === undefined ? label : [...label, { key: text('tid'), num: tid }]
    return tree.samples.flatMap((count, node) => {
      if (count === 0) return []
      const weight = Math.round((tree.self[node] ?? 0) * scale)
      return {
        locationId: stackOf(tree, node).map((frame) => frame + 1),
        value: [...(hasCounts ? [count] : []), ...(hasWeights ? [weight] : [])],
        label: ids,
      }
    })
  })
  return new PprofProfile({
    sampleType,
    sample,
    location: profile.frames.map(({ line }, id) => ({
      id: id + 1,
      line: [{ functionId: id + 1, line }],
    })),
    function: profile.frames.map(
      ({ name, file, line }, id) =>
        new PprofFunction({
          id: id + 1,
          name: text(name),
          systemName: text(name),
          filename: text(file),
          startLine: line,
        }),
    ),
    stringTable: strings,
    durationNanos: Math.round((profile.durationS ?? 0) * 1e9),
    comment: [text(profile.title)],
  }).encode()
}
