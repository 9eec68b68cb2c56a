/** Divides the writes that hold several messages, such as requests that share a connection and are answered one by one. */
import { isAbout } from './match-kinds.ts'
import type { Transfer } from './pair-messages.ts'

const [MESSAGE_BYTES_MIN, RECORD_BYTES_MIN, RECORD_BYTES_MAX] = [2, 5, 64]
/** The first three bytes, but no number that follows a shorter type. */
const START = /^.?\D{0,2}/s
/** Fewer parts are not worth a second inference. */
const ADDED_SHARE_MIN = 0.05

/** Undefined if hardly any write looks like a batch. A list looks much the same, so only an echo of each part proves the division. */
export function withBatchesDivided(transfers: readonly Transfer[]): Transfer[] | undefined {
  const divided = transfers.flatMap((one) => {
    const { content = '', bytes, call } = one
    const parts = call === undefined && content.length === bytes ? partsOf(content) : undefined
    return parts?.map((part) => ({ ...one, content: part, bytes: part.length })) ?? one
  })
  return divided.length > (1 + ADDED_SHARE_MIN) * transfers.length ? divided : undefined
}

/** The messages of a batch differ, but are about as long, and either begin alike, or have one length and many of the same bytes. */
function partsOf(content: string): string[] | undefined {
  const start = START.exec(content)?.[0] ?? ''
  const [, ...rests] = content.split(start)
  const parts = rests.map((rest) => start + rest)
  if (!rests.includes('') && isBatch(parts)) return parts
  for (
    let size = RECORD_BYTES_MIN;
    size <= Math.min(RECORD_BYTES_MAX, content.length / 2);
    size++
  ) {
    if (content.length % size !== 0) continue
    const records = content.match(new RegExp(`.{${size}}`, 'gs')) ?? []
    const shared = [...content.slice(0, size)].filter((byte, at) =>
      records.every((one) => one[at] === byte),
    )
    if (shared.length >= size / 3 && shared.some((byte) => byte !== '\0') && isBatch(records))
      return records
  }
  return undefined
}

function isBatch(parts: readonly string[]): boolean {
  const size = parts[0]?.length ?? 0
  const areAlike = parts.every(({ length }) => length >= MESSAGE_BYTES_MIN && isAbout(length, size))
  return parts.length > 1 && areAlike && new Set(parts).size === parts.length
}
