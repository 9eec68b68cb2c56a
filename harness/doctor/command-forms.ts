/**
 * A run starts a command in three forms: the first member has no seed, a joiner has one, and a restarted member has
 * several. A program may accept only some of them.
 */
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import { type DoctorCheck, doctorCheck } from '../machine/doctor/doctor-check.ts'
import { UserError } from '../machine/errors.ts'

/** `one-seed`: it works only with a single seed. `unseen`: the member runs, but no survivor reports its return. */
export type Restart =
  | { readonly kind: 'works' | 'one-seed' | 'unseen' }
  | { readonly kind: 'fails'; readonly cause: string }

type RestartOptions = {
  readonly signal: AbortSignal
  /** The time that the program takes to start and to contact its seed. */
  readonly patienceMs: number
  readonly takesSeveralSeeds: boolean
  /** Undefined if that cannot be seen. The member then only has to keep running. */
  readonly hasRejoined: (() => boolean) | undefined
}

const EXIT_MS = 1500
const REJOIN_MS = 4000
const POLL_MS = 500

export function takesSeedList(command: string | undefined): boolean {
  return /\{seed(?:Port)?s\}/.test(command ?? '')
}

export function withAllPeers(command: string): string {
  return command.replaceAll(/\{seeds?\}/g, '{peers}').replaceAll(/\{seedPorts?\}/g, '{peerPorts}')
}

/** Restarts a killed member as a run does, and if that fails, with one seed. */
export async function tryRestart(
  cluster: ProcessCluster,
  member: string,
  options: RestartOptions,
): Promise<Restart> {
  const asInRun = await restart(cluster, member, undefined, options)
  if (asInRun.kind === 'works' || !options.takesSeveralSeeds) return asInRun
  if (cluster.running.includes(member)) await cluster.kill(member)
  const withOne = await restart(cluster, member, cluster.running.slice(0, 1), options)
  const isBetter =
    withOne.kind === 'works' || (withOne.kind === 'unseen' && asInRun.kind === 'fails')
  return isBetter ? { kind: 'one-seed' } : asInRun
}

async function restart(
  cluster: ProcessCluster,
  member: string,
  seeds: readonly string[] | undefined,
  { signal, patienceMs, hasRejoined }: RestartOptions,
): Promise<Restart> {
  signal.throwIfAborted()
  try {
    await cluster.restart(member, undefined, seeds)
  } catch (error) {
    if (!(error instanceof UserError) || signal.aborted) throw error
    return { kind: 'fails', cause: error.message }
  }
  const launched = cluster.processes.at(-1)
  for (
    let leftMs = patienceMs + (hasRejoined ? REJOIN_MS : EXIT_MS);
    leftMs > 0;
    leftMs -= POLL_MS
  ) {
    await cluster.wait(POLL_MS, signal)
    signal.throwIfAborted()
    if (launched?.isRunning === false) return { kind: 'fails', cause: launched.describeEnd() }
    if (hasRejoined?.()) return { kind: 'works' }
  }
  return { kind: hasRejoined ? 'unseen' : 'works' }
}

export function restartChecks(outcome: Restart): DoctorCheck[] {
  switch (outcome.kind) {
    case 'works':
      return []
    case 'one-seed':
      return [
        doctorCheck(
          'restart',
          'ok',
          'a restart fails with several seeds, so the adapter passes only one',
        ),
      ]
    case 'unseen':
      return [
        doctorCheck(
          'restart',
          'warn',
          'no survivor reported the return of a restarted member within a few seconds',
          'The program may not readmit a dead member, be slow to, or not log it. run --scenario crash still times the detection, but waits up to two minutes for the return, and fails without it.',
        ),
      ]
    case 'fails':
      return [
        doctorCheck(
          'restart',
          'warn',
          `a member does not start again after its crash (${outcome.cause})`,
          'Steady runs work, but scenarios that restart a member will fail.',
        ),
      ]
  }
}
