/** Both sides of a comparison as they are judged, made of interleaved blocks that were measured now or earlier. */
import { join } from 'node:path'
import { runValues } from '../../../analysis/figures/comparison/run-values.ts'
import { plural } from '../../../analysis/figures/format.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { SideName } from '../blocks/block-order.ts'
import type { MeasuredBlocks } from '../blocks/measured-blocks.ts'
import { describeRevision } from '../building/revision.ts'
import type { ComparedSide, ComparedSides } from './recorded-sides.ts'

export function measuredSides(measured: MeasuredBlocks): ComparedSides {
  const { base, candidate, blocks, planned, seed, id } = measured
  const isSelf = base.checkout === candidate.checkout
  return {
    base: sideOf('base', measured, base.subject),
    candidate: sideOf('candidate', measured, isSelf ? 'same build as the base' : candidate.subject),
    design: 'interleaved',
    facts: [
      `${plural(blocks.length, 'interleaved block')} of ${planned} planned`,
      ...(blocks.some((block) => block.base?.parallel)
        ? ['parallel runs: RTT and CPU not measured']
        : []),
      `seed ${seed}`,
      ...transportsOf(measured),
      id,
    ],
    warnings: problemWarnings(measured),
    plannedBlocks: planned,
    isSelf,
  }
}

function sideOf(name: SideName, measured: MeasuredBlocks, about: string): ComparedSide {
  const found = measured.blocks.flatMap((block) => {
    const record = block[name]
    if (record === undefined) return []
    const order = block.first === name ? ('first' as const) : ('second' as const)
    return [{ record, values: runValues(record, { block: block.block, order }) }]
  })
  return {
    side: { label: describeRevision(measured[name]), runs: found.map(({ values }) => values) },
    about,
    stored: found.map(({ record }) => {
      return { id: record.id, folder: join(measured.folder, record.id), record }
    }),
  }
}

/** `transport dgram → ffi`, where the builds chose different ones. */
function transportsOf({ blocks }: MeasuredBlocks): string[] {
  const [before, after] = (['base', 'candidate'] as const).map((side) => {
    const used = blocks.flatMap((block) => block[side]?.implementation.transport ?? [])
    return [...new Set(used)].join(' and ')
  })
  return before === after || !before || !after ? [] : [`transport ${before} → ${after}`]
}

function problemWarnings({ blocks }: MeasuredBlocks): Warning[] {
  return blocks.flatMap(({ problems }) =>
    problems.map((message) => ({
      code: 'run-failed',
      message,
      advice: 'The run was retried once. If the retry also failed, its block was excluded.',
    })),
  )
}
