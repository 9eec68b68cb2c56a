/** Lets runs that share the machine measure at the same time, so that none starts or stops while another measures. */

/** A run is `ready` when it has done the work that precedes its measurement. */
const MILESTONES = ['formed', 'ready', 'measured', 'held'] as const
type Milestone = (typeof MILESTONES)[number]

/** One run's handle on the rendezvous. Dispose of it when the run ends, so that the other runs stop waiting for it. */
export interface Partner extends Disposable {
  /** The same object for all runs of the rendezvous. */
  readonly neighbourhood: object
  /** Resolves when every run has reached this milestone or has ended. */
  meet(milestone: Milestone): Promise<void>
}

export function rendezvous(count: number): Partner[] {
  const milestones = Object.fromEntries(
    MILESTONES.map((name) => [name, { missing: new Set(), ...Promise.withResolvers() }]),
  ) as Record<Milestone, { missing: Set<Partner> } & PromiseWithResolvers<void>>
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
        for (const name of MILESTONES) void partner.meet(name)
      },
    }
    for (const { missing } of Object.values(milestones)) missing.add(partner)
    return partner
  })
}
