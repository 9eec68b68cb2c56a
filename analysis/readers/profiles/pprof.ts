/** Encodes a profile in Google's pprof format, without compression. Grafana, Parca and speedscope can read it. */
import { Function as PprofFunction, Profile as PprofProfile, StringTable } from 'pprof-format'
import { type Profile, type ProfileKind, stackOf } from './profile.ts'

/** pprof's names for the count and the weight of a sample. */
const SAMPLE_TYPES: Readonly<Record<ProfileKind, readonly [string, string]>> = {
  'on-cpu': ['samples', 'cpu'],
  wall: ['samples', 'wall'],
  'off-cpu': ['samples', 'off_cpu'],
  heap: ['inuse_objects', 'inuse_space'],
  allocations: ['alloc_objects', 'alloc_space'],
}

/** Bytes of the protocol buffer; files are expected to be gzipped. */
export function encodePprof(profile: Profile): Uint8Array {
  const strings = new StringTable()
  const text = (value: string) => strings.dedup(value)
  const [countType, weightType] = SAMPLE_TYPES[profile.kind]
  const isTimed = profile.unit === 'seconds'
  const hasWeights = profile.unit !== 'samples'
  const sampleType = [{ type: text(countType), unit: text('count') }]
  if (hasWeights)
    sampleType.push({ type: text(weightType), unit: text(isTimed ? 'nanoseconds' : 'bytes') })
  const sample = profile.threads.flatMap(({ name, tid, tree }) => {
    const label = [{ key: text('thread'), str: text(name) }]
    const ids = tid === undefined ? label : [...label, { key: text('tid'), num: tid }]
    return tree.samples.flatMap((count, node) => {
      if (count === 0) return []
      const weight = Math.round((tree.self[node] ?? 0) * (isTimed ? 1e9 : 1))
      return {
        locationId: stackOf(tree, node).map((frame) => frame + 1),
        value: hasWeights ? [count, weight] : [count],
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
