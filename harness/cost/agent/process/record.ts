/** Runs the member among its peers, and records its inputs, so that it can then run alone. */
import { seededRandom } from '../../../../agent/runtime/random.ts'
import type { CostPhaseName } from '../../../../analysis/records/cost.ts'
import { cpuSeconds } from './cpu-seconds.ts'
import type { RecordedPhase, Script, Setup } from './job.ts'
import type { Build } from './load-build.ts'
import { Peers } from './peers.ts'
import { VirtualMember } from './virtual-member.ts'
import { Workload } from './workload.ts'

/** The member has stream 0. */
const RANDOM_STREAM = 1

/** Once `cpuSMax` is spent, the recording ends with a part of a phase. Throws `WorkUndone`. */
export async function record(
  build: Build,
  setup: Setup,
  { phases, marks }: Script,
  cpuSMax: number,
): Promise<RecordedPhase[]> {
  const member = await VirtualMember.open(build, setup)
  const peers = new Peers(build, member, seededRandom(setup.seed, RANDOM_STREAM))
  const workload = new Workload(peers, member, setup)
  const untilS = cpuSeconds() + cpuSMax
  const recorded: RecordedPhase[] = []
  const keep = (name: CostPhaseName, work: number, share: number): void => {
    recorded.push({ name, work, share, sentBytes: member.sentBytes, steps: peers.takeSteps() })
    member.sentBytes = 0
  }
  for (const name of marks ? (['join'] as const) : phases) {
    const share = performUntil(workload.perform(name), untilS)
    keep(name, workload.workOf(name), share)
    if (share < 1) break
  }
  const [soaked = 'idle'] = phases
  let done = 0
  for (const mark of marks ?? []) {
    const before = done
    while (done < mark) done += workload.repeat(soaked)
    workload.forget()
    keep(soaked, done - before, 1)
  }
  return recorded
}

/** Returns the share of the phase that was done. */
function performUntil(rounds: Iterable<number>, untilS: number): number {
  for (const share of rounds) {
    if (share < 1 && cpuSeconds() >= untilS) return share
  }
  return 1
}
