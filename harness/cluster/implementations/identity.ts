/** The addresses and the name that a member starts with. */
import type { MemberOptions } from './implementation.ts'

type Identity = { readonly address: string; readonly advertise: string; readonly name: string }

/** A member is named after the address it advertises, so that its peers' logs identify it. */
export function identityOf({ addresses: [address = ''], overrides }: MemberOptions): Identity {
  const advertise = overrides?.advertise ?? address
  return { address, advertise, name: overrides?.name ?? advertise }
}
