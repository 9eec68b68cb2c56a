/** How long a member may keep running after its graceful leave, before it counts as hung and is killed. */
import { parseDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'

export const STOP_TIMEOUT_VARIABLE = 'SWIMBENCH_STOP_TIMEOUT'

/** The default of Kubernetes, within which servers are written to drain. Only a bound can tell a hang from a drain. */
const DEFAULT_MS = 30_000
const [MIN_MS, MAX_MS] = [1000, 3_600_000]

/** Throws if the user's value is invalid. */
export function stopTimeoutMs(text = process.env[STOP_TIMEOUT_VARIABLE]): number {
  if (!text) return DEFAULT_MS
  const parsed = parseDuration(text)
  if (parsed.ok && parsed.ms >= MIN_MS && parsed.ms <= MAX_MS) return parsed.ms
  const problem = parsed.ok ? `${text} is not between 1s and 1h` : parsed.problem
  throw new UserError(`${STOP_TIMEOUT_VARIABLE}: ${problem}`, {
    suggestion: 'Set it to the time that a member may take to exit, such as 1m.',
  })
}
