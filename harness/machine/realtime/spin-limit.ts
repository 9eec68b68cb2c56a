/** The kernel's own bound on a real-time thread, for the case that the keeper and the harness are killed together. */
import koffi from 'koffi'

const RLIMIT_RTTIME = 15
/** A running keeper lowers a spinning member after about half a second, so this never ends one that is being measured. */
const SPIN_US_MAX = 5_000_000n

const prlimit = koffi.load(null).func('int prlimit(int, int, void *, void *)')

/** The kernel kills the process if a real-time thread runs that long without blocking. A lower limit of its own stays. */
export function limitSpinning(pid: number): void {
  const softAndHard = new BigUint64Array(2)
  if (prlimit(pid, RLIMIT_RTTIME, null, softAndHard) !== 0) return
  // The soft limit alone would only send SIGXCPU, which Go ignores.
  const lowered = softAndHard.map((us) => (us < SPIN_US_MAX ? us : SPIN_US_MAX))
  prlimit(pid, RLIMIT_RTTIME, lowered, null)
}
