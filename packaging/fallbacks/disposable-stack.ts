/** DisposableStack and AsyncDisposableStack for Node 20 and 22. */

class Stack {
  disposed = false
  protected cleanups: (() => unknown)[] = []

  adopt<T>(value: T, dispose: (value: T) => unknown): T {
    this.defer(() => dispose(value))
    return value
  }

  defer(cleanup: () => unknown): void {
    if (this.disposed) throw new ReferenceError('the stack is already disposed')
    this.cleanups.push(cleanup)
  }

  move(): this {
    const moved = new (this.constructor as new () => this)()
    moved.cleanups = this.take()
    return moved
  }

  protected take(): (() => unknown)[] {
    this.disposed = true
    return this.cleanups.splice(0)
  }
}

class SyncStack extends Stack {
  use<T extends Disposable | null | undefined>(value: T): T {
    return this.adopt(value, () => value?.[Symbol.dispose]())
  }

  dispose(): void {
    const errors: unknown[] = []
    for (const cleanup of this.take().reverse()) {
      try {
        cleanup()
      } catch (error) {
        errors.push(error)
      }
    }
    rethrow(errors)
  }

  [Symbol.dispose](): void {
    this.dispose()
  }
}

class AsyncStack extends Stack {
  use<T extends Partial<Disposable & AsyncDisposable> | null | undefined>(value: T): T {
    const dispose: (() => unknown) | undefined =
      value?.[Symbol.asyncDispose] ?? value?.[Symbol.dispose]
    return this.adopt(value, () => dispose?.call(value))
  }

  async disposeAsync(): Promise<void> {
    const errors: unknown[] = []
    for (const cleanup of this.take().reverse()) {
      try {
        await cleanup()
      } catch (error) {
        errors.push(error)
      }
    }
    rethrow(errors)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disposeAsync()
  }
}

function rethrow(errors: readonly unknown[]): void {
  if (errors.length > 1) throw new AggregateError(errors, 'several resources failed to close')
  if (errors.length === 1) throw errors[0]
}

export const DisposableStack = globalThis.DisposableStack ?? SyncStack
export const AsyncDisposableStack = globalThis.AsyncDisposableStack ?? AsyncStack
