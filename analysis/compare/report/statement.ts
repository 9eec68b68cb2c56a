/** What a comparison found. `result` and `nextStep` make the headline, and each of `details` is a sentence after it. */
export type Statement = {
  readonly result: string
  readonly nextStep?: string | undefined
  readonly details: readonly string[]
}
