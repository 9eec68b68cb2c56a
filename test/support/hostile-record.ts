/** A run record in which every free-text field holds an injection payload, for tests of escaping. */
import { parseRunRecord, type RunRecord } from '../../analysis/records/run-record.ts'
import { faultOf } from './fault-of.ts'
import { sampleRun } from './sample-run.ts'

export const HOSTILE =
  '"><img src=x onerror=hacked()></script><script>hacked()</script>\'`|@all\u202e\u001b[31m<!--{{7*7}}'

/** Fields that are left alone, because the record parser restricts their values or format. */
const CLOSED: ReadonlySet<string> = new Set(['id', 'startedAt', 'outcome', 'tool', 'world', 'kind'])

export function hostileRecord(): RunRecord {
  const run = sampleRun({
    agents: 4,
    durationS: 30,
    crashes: 1,
    falseSuspicions: 1,
    lossShare: 0.02,
  })
  const { record } = run
  const [agent] = record.perAgent
  const loud = {
    ...record,
    commit: { sha: 'x', dirty: true, ref: 'x' },
    warnings: [{ code: 'x', message: 'x', advice: 'x' }],
    perAgent: [{ ...agent, outcome: 'died', exit: { code: null, signal: 'x', atS: 1 } }],
    messages: {
      ...record.messages,
      byType: { [HOSTILE]: { count: 1, bytes: 1 } },
      malformed: { [HOSTILE]: 1 },
    },
    environment: { ...record.environment, tools: { [HOSTILE]: 'x' } },
    implementation: {
      ...record.implementation,
      settings: { ...record.implementation.settings, [HOSTILE]: 1 },
    },
    faults: [faultOf('crash', 'x', 1)],
  }
  const parsed = parseRunRecord(JSON.stringify(poisoned(loud)))
  if (!parsed.ok) throw new Error(`the hostile record is not even a record: ${parsed.problem}`)
  return parsed.record
}

function poisoned(value: unknown, name = ''): unknown {
  if (typeof value === 'string') return CLOSED.has(name) ? value : HOSTILE
  if (Array.isArray(value)) return value.map((each) => poisoned(each, name))
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, poisoned(each, key)]))
}
