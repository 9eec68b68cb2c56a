/** Collects the resource usage of remote members. Each host samples its own processes. */
import type { CostSampler, ProcessUsage } from '../../machine/process-sampler.ts'
import type { Host } from './host.ts'
import type { Hosts } from './hosts.ts'

export class HostsSampler implements CostSampler {
  readonly machine = undefined
  readonly #hosts: Hosts
  readonly #usages = new Map<Host, Record<number, ProcessUsage>>()

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  async start(): Promise<void> {
    await Promise.allSettled(this.#hosts.all.map((host) => host.call('beginWatch')))
  }

  /** The usage on a host that has been lost stays unknown. */
  async stop(): Promise<void> {
    const requests = this.#hosts.all.map(async (host) => {
      this.#usages.set(host, await host.call('endWatch'))
    })
    await Promise.allSettled(requests)
  }

  usageOf({ pid, addresses }: Parameters<CostSampler['usageOf']>[0]): ProcessUsage | undefined {
    const host = this.#hosts.hostOf(addresses[0] ?? '')
    return host && this.#usages.get(host)?.[pid]
  }
}
