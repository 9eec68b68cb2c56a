/**
 * Writes and parses the packet comments in packets.pcapng. A comment is empty if no fault affected the packet. The
 * wording is part of the file format: if it changed, delivered packets in stored captures would be parsed as lost.
 */
import type { Fate } from './packet-fate.ts'

/** Shorter delays come only from keeping packets in order, and are not reported. */
const NEGLIGIBLE_MS = 0.001
const ARRIVES = /^(?:delayed|held back|arrives|waits)/
export const DAMAGED = 'arrives damaged'
const DELAY = /(?:delayed by|waits) ([\d.]+) ms/g

export function describeFate(fate: Fate, sentMs: number, starvedMs: number): string {
  if (!fate.arrives) return fate.because
  const delayMs = fate.atMs - sentMs
  const isDamaged = fate.damageSeed !== undefined
  if (delayMs < NEGLIGIBLE_MS && fate.copies === 1 && starvedMs === 0 && !isDamaged) return ''
  return [
    delayMs < NEGLIGIBLE_MS ? '' : `delayed by ${delayMs.toFixed(3)} ms`,
    fate.isHeldBack ? 'held back for others to pass' : '',
    fate.copies === 2 ? 'arrives twice' : '',
    isDamaged ? DAMAGED : '',
    starvedMs === 0 ? '' : `waits ${starvedMs} ms for its starved receiver`,
  ]
    .filter((part) => part !== '')
    .join(', ')
}

/** The transit time that a packet's comment describes, or null if the packet never arrived. */
export function transitMs(description: string): number | null {
  if (description !== '' && !ARRIVES.test(description)) return null
  return [...description.matchAll(DELAY)].reduce((sum, [, ms]) => sum + Number(ms), 0)
}
