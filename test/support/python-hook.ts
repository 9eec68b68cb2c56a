/** Runs `fixtures/python-hook/program.py`, with or without the profiler inside it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Profile } from '../../analysis/stacks/profile.ts'
import type { Target } from '../../harness/capture/target/target.ts'
import { variablesFor } from '../../harness/cluster/processes/tool-launch.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { pythonLaunch } from '../../harness/profiles/python/hook-launch.ts'
import { inProcess } from '../../harness/profiles/python/in-process.ts'
import type { MemberProgram } from '../../harness/subjects/implementation.ts'
import { periodWeights } from './period-weights.ts'
import { temporaryFolder } from './temporary-folder.ts'

const PROGRAM = join(import.meta.dirname, '../fixtures/python-hook/program.py')
const OPTIONS = { frequencyHz: 0, isOffCpu: false, folder: '', signal: NEVER }

export function programOf(file: string, ...args: string[]): MemberProgram {
  return { start: () => ({ file, args }) } as unknown as MemberProgram
}

/** `ownS` has the CPU time of each function by the program's own clock. */
export async function runProgram(python: string, rounds: number, isHooked: boolean) {
  await using folder = await temporaryFolder()
  const launch = isHooked ? await pythonLaunch(folder.path, programOf(python)) : {}
  const env = { ...process.env, ...variablesFor(launch) }
  const child = spawn(python, [PROGRAM, String(rounds)], {
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const exited = once(child, 'exit')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const before = (await lines.next()).value
  const target = { memberPids: () => [[child.pid]] } as unknown as Target
  await using watch = await inProcess.watch(target, OPTIONS)
  child.stdin.write('\n')
  const ownS: Record<string, number> = JSON.parse((await lines.next()).value)
  const [work, waits] = (await watch.stop()).profiles as [Profile, Profile]
  child.stdin.end('\n')
  const isHookedAround = [before, (await lines.next()).value]
  await exited
  return { ownS, isHookedAround, work: periodWeights(work), waits: periodWeights(waits) }
}

/** The weight of the stacks that match. */
export function weightOf(stacks: Record<string, number>, pattern: RegExp): number {
  return Object.entries(stacks).reduce((sum, [stack, s]) => sum + (pattern.test(stack) ? s : 0), 0)
}
