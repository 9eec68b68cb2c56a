/** Warns about hosts on which all members would share one CPU, as in a default Slurm allocation. */
import type { Finding } from '../../../analysis/records/findings/finding.ts'

type HostCores = {
  readonly name: string
  readonly introduction: { readonly environment: { readonly cores: number } }
}

export function singleCpuWarning(hosts: readonly HostCores[]): Finding | undefined {
  const names = hosts
    .filter(({ introduction }) => introduction.environment.cores === 1)
    .map(({ name }) => name)
  if (names.length === 0) return undefined
  return {
    code: 'single-cpu-hosts',
    message: `only one CPU is available on ${names.join(', ')}, so RTTs there include waiting for it`,
    advice: 'Under Slurm, allocate with --exclusive or --cpus-per-task.',
  }
}
