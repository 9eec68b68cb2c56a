/** The name of the member at each address. It is the address itself unless the member moved there or replaced another. */
export class MemberNames {
  readonly #names = new Map<string, string>()
  #replacements = 0

  at(address: string): string {
    return this.#names.get(address) ?? address
  }

  /** Whether a member has moved to this address or replaced another there. */
  isReassigned(address: string): boolean {
    return this.#names.has(address)
  }

  move(from: string, to: string): void {
    this.#names.set(to, this.at(from))
  }

  renew(address: string): void {
    this.#names.set(address, `replacement-${++this.#replacements}`)
  }
}
