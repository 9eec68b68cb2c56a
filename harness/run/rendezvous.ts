/** Lets runs that share the machine measure at the same time, so that none starts or stops while another measures. */

/** A run is `ready` when it has done the work that precedes its measurement. */
type Milestone = 'formed' | 'ready' | 'measured'

/** One run's handle on the rendezvous. Dispose of it when the run ends, so that the other runs stop waiting for it. */
export interface Partner extends Disposable {
  /** The same object for all runs of the rendezvous. */
  readonly neighbourhood: object
  /** Resolves when every run has reached this milestone or has ended. */
  meet(milestone: Milestone): Promise<void>
}

export function rendezvous(count: number): Partner[] {
  const milestones = {
    formed: { missing: new Set<Partner>(), ...Promise.withResolvers<void>() },
    ready: { missing: new Set<Partner>(), ...Promise.withResolvers<void>() },
    measured: { missing: new Set<Partner>(), ...Promise.withResolvers<void>() },
  }
  return Array.from({ length: count }, () => {
    const partner: Partner = {
      neighbourhood: milestones,
      meet(name) {
        const { missing, resolve, promise } = milestones[name]
        missing.delete(partner)
        if (missing.size === 0) resolve()
        return promise
      },
      [Symbol.dispose]() {
        void partner.meet('formed')
        void partner.meet('ready')
        void partner.meet('measured')
      },
    }
    for (const { missing } of Object.values(milestones)) missing.add(partner)
    return partner
  })
}
