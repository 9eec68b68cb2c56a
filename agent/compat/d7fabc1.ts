/** Exports of `swimbench/agent` in release 0.1.0, as adapters over the current code. */
import { type BareEcho, openBareEcho } from '../bare-rtt/echo.ts'
import { type BareProbes, probeBareRtt } from '../bare-rtt/prober.ts'
import { describeDatagram } from '../wire/describe-datagram.ts'
import { type Describer, version1Describer } from '../wire/describe-version-1.ts'

const LOOPBACK = '127.0.0.1'

/** @deprecated Use `BareEcho`. */
export type FloorEcho = BareEcho

/** @deprecated Use `BareProbes`. */
export type FloorProbes = BareProbes

/** @deprecated Use `openBareEcho`. */
export function openFloorEcho(isRealtime = false): ReturnType<typeof openBareEcho> {
  return openBareEcho(LOOPBACK, isRealtime)
}

/** @deprecated Use `probeBareRtt`. */
export function probeFloor(
  port: number,
  gapMs: number,
  count: number,
  isRealtime = false,
): ReturnType<typeof probeBareRtt> {
  return probeBareRtt(LOOPBACK, `${LOOPBACK}:${port}`, gapMs, count, isRealtime)
}

/** @deprecated Use `describeDatagram`, unless the datagrams were sent by 0.1.0. */
export function datagramDescriber(clusters: readonly string[]): Describer {
  const describeVersion1 = version1Describer(clusters)
  return (bytes, sizeBytes) =>
    describeDatagram(bytes, sizeBytes) ?? describeVersion1(bytes, sizeBytes)
}
