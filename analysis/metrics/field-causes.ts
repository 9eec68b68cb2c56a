/** The causes that an implementation can state for its place in a ranking of `field`. */
import type { Definition } from './catalogue.ts'

const DETECTIONS = ['detectionS', 'silentDetectionS', 'hungDetectionS'] as const

/** The metrics that each kind of cause explains. */
export const EXPLAINED = {
  defaultDetection: DETECTIONS,
  detection: DETECTIONS,
  kills: ['detectionS'],
  hangs: ['hungDetectionS', 'pauseDeaths'],
  loss: ['lossDeaths', 'lossDetectionS'],
  lossDeaths: ['lossDeaths'],
  slowMembers: ['slowDeaths'],
  recovery: ['recoveryS'],
  bytes: ['bytesPerS'],
  traffic: ['bytesPerS', 'packetsPerS'],
  memory: ['rssBytes'],
  resources: ['rssBytes', 'cpuCores'],
} satisfies Record<string, readonly Required<Definition>['field']['key'][]>

/** Properties of an implementation that put it at one end of a ranking. */
export type Causes = Partial<Record<keyof typeof EXPLAINED, string>>
