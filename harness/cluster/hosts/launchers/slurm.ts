/**
 * The Slurm launcher. It uses the nodes of the current allocation, or requests a new allocation. Partition, account
 * and time limit come from SALLOC_PARTITION and the other variables that `salloc` reads.
 */
import { type RunningCommand, runCommand, startCommand } from '../../../machine/command.ts'
import { UserError } from '../../../machine/errors.ts'
import { refuse } from '../../../machine/option.ts'
import { onAbort } from '../../../machine/wait.ts'
import type { Launcher } from './launcher.ts'

/** Prints the allocation's job and nodes, and holds the allocation until stdin is closed. */
const HOLD = 'echo "$SLURM_JOB_ID $SLURM_JOB_NODELIST"; exec cat'
/** --overlap shares the node with other steps. */
const STEP_OPTIONS = ['--overlap', '--cpu-bind=none', '-N1', '-n1']
const RELEASE_MS_MAX = 30_000
const INSTALL_ADVICE = 'Run swimbench where srun and salloc are available, such as a login node.'

type Allocation = { readonly job: string; readonly nodes: string }

export async function slurm(count: number | undefined, signal: AbortSignal): Promise<Launcher> {
  const { SLURM_JOB_ID: job, SLURM_JOB_NODELIST: nodes } = process.env
  if (job !== undefined && nodes !== undefined) return launcherIn({ job, nodes }, count)
  if (count === undefined) {
    refuse(
      'not inside a Slurm allocation',
      'Give the number of nodes to allocate: --hosts slurm:16',
    )
  }
  await using stack = new AsyncDisposableStack()
  // Without --exclusive, Slurm grants one CPU per node, and other jobs disturb the measurement.
  const args = [`--nodes=${count}`, '--exclusive', '--job-name=swimbench', 'sh', '-c', HOLD]
  // salloc is not killed with the harness. It exits when its stdin closes, and then releases the nodes.
  const options = { stdin: 'pipe', bound: true, outlives: true, install: INSTALL_ADVICE } as const
  const holder = await startCommand('salloc', args, { ...options, runsAs: 'root' })
  stack.defer(async () => {
    holder.stdin?.end()
    // SIGTERM also cancels a pending request. SIGKILL would leave the allocation behind.
    holder.signal('SIGTERM')
    await holder.endWithin(RELEASE_MS_MAX)
  })
  using _abort = onAbort(signal, () => holder.signal('SIGTERM'))
  const launcher = await launcherIn(await allocationOf(holder), count)
  const kept = stack.move()
  return { ...launcher, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}

async function allocationOf(holder: RunningCommand): Promise<Allocation> {
  const { value: line } = await holder.lines().next()
  const [job, nodes] = typeof line === 'string' ? line.split(' ') : []
  if (job !== undefined && nodes !== undefined) return { job, nodes }
  throw new UserError(`the Slurm allocation failed: ${(await holder.lastWords()).trim()}`, {
    suggestion:
      'Check sinfo for available nodes. SALLOC_PARTITION and SALLOC_ACCOUNT select the partition and account.',
  })
}

async function launcherIn({ job, nodes }: Allocation, count?: number): Promise<Launcher> {
  const { stdout } = await runCommand('scontrol', ['show', 'hostnames', nodes], {
    install: INSTALL_ADVICE,
  })
  const hosts = stdout.trim().split('\n')
  if (count !== undefined && count > hosts.length) {
    refuse(
      `allocation ${job} has ${hosts.length} hosts, not ${count}`,
      `Leave out the number, or make a larger allocation: salloc --exclusive -N ${count}`,
    )
  }
  return {
    hosts: hosts.slice(0, count),
    // Each host gets its own step, so that their output does not mix.
    start: (host, program) => ({
      file: 'srun',
      args: [`--jobid=${job}`, ...STEP_OPTIONS, `--nodelist=${host}`, ...program],
    }),
    [Symbol.asyncDispose]: async () => {},
  }
}
