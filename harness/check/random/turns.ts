/** Limits how many tasks work at once. The waiting task with the highest priority is next, and of equals the earliest. */
export class Turns {
  readonly #waiting: { priority(): number; start(): void }[] = []
  #free: number

  constructor(count: number) {
    this.#free = count
  }

  async take(priority = (): number => 0): Promise<Disposable> {
    if (--this.#free < 0)
      await new Promise<void>((start) => this.#waiting.push({ priority, start }))
    return {
      [Symbol.dispose]: () => {
        this.#free++
        this.#waiting.sort((a, b) => b.priority() - a.priority())
        this.#waiting.shift()?.start()
      },
    }
  }
}
