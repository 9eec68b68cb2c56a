/** What a comparison found. `result` and `nextStep` make the headline, and each of `details` is a sentence after it. */
export type Statement = {
  /** Replaces the verdict's word where that would contradict the result. */
  readonly label?: string | undefined
  readonly result: string
  readonly nextStep?: string | undefined
  readonly details: readonly string[]
}

/** The first sentence is the result, and the others are details. */
export function fromSentences(texts: readonly string[]): Statement {
  const [result = '', ...details] = texts.flatMap(sentencesOf)
  return { result, details }
}

export function sentencesOf(text: string): string[] {
  return text.split(/\. (?=[A-Z])/)
}
