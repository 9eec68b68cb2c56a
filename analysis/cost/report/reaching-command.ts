/** Suggests a comparison that may run the changed code which the counted phases did not. Only its names give a clue. */
import type { Cost } from '../../records/cost.ts'
import { isUnreached } from '../judgement/describe-coverage.ts'

/** The first match counts. Each pattern looks for the start of a word. */
const LOADS: readonly (readonly [RegExp, string])[] = [
  // foca contacts dead members every 65 s, and Serf every 30 s.
  [
    /\b(?:to down|reconnect|rejoin|partition|heal\b)/,
    '--scenario partition --cut-for 70s --duration 80s',
  ],
  [/\b(?:leave|left|shutdown|close|stop)/, '--scenario rolling-restart'],
  [/\b(?:dead|down|fail|susp|timeout|expir|reap)/, '--scenario crash'],
  [/\b(?:indirect|nack|retry|fallback|awareness)/, '--scenario loss'],
  [/\b(?:broadcast|publish|event|user)/, '--updates 100'],
]
/** It has what the phases lack: lost packets, expired suspicions, restarts and whole rounds of probes. */
const BROADEST_LOAD = '--scenario churn --loss 5%'

export function reachingCommand({
  changed = [],
  timingCommand = 'swimbench compare BASE',
}: Pick<Cost, 'changed' | 'timingCommand'>): string {
  const { name = '', file = '' } = changed.find(isUnreached) ?? {}
  return `${timingCommand} ${loadFor(name) ?? loadFor(file) ?? BROADEST_LOAD}`
}

function loadFor(name: string): string | undefined {
  const words = name.replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase()
  return LOADS.find(([pattern]) => pattern.test(words))?.[1]
}
