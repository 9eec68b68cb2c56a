/** The result of reading bytes from the network: a value, or why there is none. Bad input is never an exception. */
export type Decoded<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly problem: DecodeProblem }

export type DecodeProblem = {
  readonly kind: DecodeProblemKind
  /** Where reading stopped. */
  readonly offsetBytes: number
}

export type DecodeProblemKind =
  | 'too-short'
  | 'wrong-version'
  | 'unknown-kind'
  /**
   * Authentication failed: the datagram is from another cluster or a sender without the key, was sent from a different
   * address than it was sealed for, or was corrupted.
   */
  | 'wrong-key'
  /** A field runs past the end. */
  | 'truncated'
  | 'bad-address'
  | 'bad-update'
