/** Exports profiles as speedscope JSON (speedscope.app), with one speedscope profile per thread. */
import { type Profile, stackOf } from '../../stacks/profile.ts'

const SCHEMA = 'https://www.speedscope.app/file-format-schema.json'

export function speedscopeJson(title: string, profiles: readonly Profile[]): string {
  const frames: { name: string; file?: string; line?: number }[] = []
  const threads = profiles.flatMap((profile) => {
    const offset = frames.length
    for (const { name, file, line } of profile.frames) {
      frames.push({ name, ...(file === '' ? {} : { file }), ...(line === 0 ? {} : { line }) })
    }
    return profile.threads.map(({ name, tid, tree }) => {
      const nodes = tree.self.flatMap((weight, node) => (weight > 0 ? [node] : []))
      const stacks = nodes.map((node) => stackOf(tree, node).reverse())
      const weights = nodes.map((node) => tree.self[node] ?? 0)
      return {
        type: 'sampled',
        name: [name, tid === undefined ? '' : `(${tid})`, profile.kind].filter(Boolean).join(' '),
        unit: profile.unit === 'seconds' || profile.unit === 'bytes' ? profile.unit : 'none',
        startValue: 0,
        endValue: weights.reduce((all, weight) => all + weight, 0),
        samples: stacks.map((stack) => stack.map((frame) => frame + offset)),
        weights,
        // Not part of the format. With it, swimbench can read its own files back without loss.
        ...(profile.counts !== 'records' && {
          sampleCounts: nodes.map((node) => tree.samples[node] ?? 0),
        }),
      }
    })
  })
  return JSON.stringify({
    $schema: SCHEMA,
    name: title,
    exporter: 'swimbench',
    activeProfileIndex: 0,
    shared: { frames },
    profiles: threads,
  })
}
