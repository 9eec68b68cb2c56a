/** The addresses and the name that a member starts with. */
import type { MemberOptions } from './implementation.ts'

type Identity = { readonly address: string; readonly advertise: string; readonly name: string }

/** By default a member is named after the address it advertises, so that its peers' logs identify it. */
export function identityOf(
  member: Pick<MemberOptions, 'addresses' | 'name' | 'overrides'>,
): Identity {
  const {
    addresses: [address = ''],
    name = address,
    overrides,
  } = member
  const advertise = overrides?.advertise ?? address
  return { address, advertise, name: overrides?.name ?? overrides?.advertise ?? name }
}
