/** A cluster that instruments measure without a run record: for a capture or a cost run. */
import type { Conduct } from '../../analysis/records/conduct.ts'
import {
  type ClusterObserver,
  type ClusterSpec,
  type StartedCluster,
  startCluster,
} from './start-cluster.ts'
import type { UpdateLoad } from './workload/update-options.ts'
import { Workload } from './workload/workload.ts'

export type TrialSpec = ClusterSpec & {
  /** The updates that the members publish after `startWorkload`. */
  readonly updates?: UpdateLoad | undefined
}

export interface TrialCluster extends StartedCluster {
  /** It has had every event since the members started. Undefined without `updates`. */
  readonly workload: Workload | undefined
  /** Starts publishing, if the trial has updates. */
  startWorkload(): void
  /** Collects the remaining probe cycles if they are kept, stops the members, and returns their complete conduct. */
  finish(): Promise<Conduct>
}

/** Unlike a run, a trial has nothing to keep of an interrupted start, so this then stops the members and throws. */
export async function startTrialCluster(
  { updates, ...spec }: TrialSpec,
  observer: ClusterObserver = {},
): Promise<TrialCluster> {
  const { seed, signal, keepsCycles } = spec
  const workload = updates && new Workload(updates, seed)
  await using resources = new AsyncDisposableStack()
  const started = await startCluster(spec, {
    ...observer,
    event(process, event) {
      workload?.take(event)
      observer.event?.(process, event)
    },
  })
  const { cluster, probes } = resources.use(started)
  resources.use(workload)
  signal.throwIfAborted()
  const ownedResources = resources.move()
  return {
    ...started,
    workload,
    startWorkload: () => workload?.start(cluster),
    async finish() {
      if (keepsCycles)
        await Promise.all(cluster.running.map((address) => probes.settle(address, signal)))
      await cluster.stop()
      return started.conduct()
    },
    [Symbol.asyncDispose]: () => ownedResources.disposeAsync(),
  }
}
