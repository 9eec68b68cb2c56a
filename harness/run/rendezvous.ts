/** Lets runs that share the machine measure at the same time, so that none starts or stops while another measures. */

type Stage = 'formed' | 'measured'

/** One run's part. Disposing of it frees the others from waiting for a run that has ended. */
export interface Partner extends Disposable {
  /** Resolves when every run has reached this stage or has ended. */
  meet(stage: Stage): Promise<void>
}

export function rendezvous(count: number): Partner[] {
  const stages = {
    formed: { missing: new Set<Partner>(), ...Promise.withResolvers<void>() },
    measured: { missing: new Set<Partner>(), ...Promise.withResolvers<void>() },
  }
  return Array.from({ length: count }, () => {
    const partner: Partner = {
      meet(name) {
        const { missing, resolve, promise } = stages[name]
        missing.delete(partner)
        if (missing.size === 0) resolve()
        return promise
      },
      [Symbol.dispose]() {
        void partner.meet('formed')
        void partner.meet('measured')
      },
    }
    for (const { missing } of Object.values(stages)) missing.add(partner)
    return partner
  })
}
