import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BLOCK_PORTS, PortClaims } from '../../../harness/machine/port-claims.ts'

const skip = process.platform !== 'linux' && 'claims need Linux'

/** No port is bound here, so the numbers need not be ports. They differ between simultaneous runs of this file. */
const rangeOf = (number: number, blocks: number) => {
  const first = (process.pid * 10 + number) * 100_000
  return [first, first + blocks * BLOCK_PORTS] as const
}

async function take(claims: PortClaims, count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) {
    const port = await claims.next()
    if (port !== undefined) ports.push(port)
  }
  return ports
}

test('simultaneous commands share a range without getting any port twice', { skip }, async () => {
  const [first, end] = rangeOf(0, 3)
  const commands = [1, 2, 3].map(() => new PortClaims(first, end))
  const ports = await Promise.all(commands.map((claims) => take(claims, BLOCK_PORTS)))
  assert.deepEqual(
    ports.flat().sort((a, b) => a - b),
    Array.from({ length: end - first }, (_, offset) => first + offset),
  )
  assert.equal(await new PortClaims(first, end).next(), undefined)
})

test('a long measurement releases its oldest block', { skip }, async () => {
  const range = rangeOf(1, 17)
  const [oldest] = await take(new PortClaims(...range), 17 * BLOCK_PORTS)
  assert.deepEqual(await take(new PortClaims(...range), 1), [oldest])
})
