/** Injects no faults, to measure the latency and cost of a healthy cluster. */
import type { Scenario } from './scenario.ts'

export const steady: Scenario = {
  summary: 'All members stay up; measures latency, load and false positives.',
  run() {},
}
