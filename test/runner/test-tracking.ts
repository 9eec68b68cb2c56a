/**
 * Node's test runner follows every promise with an async hook, to find the test to which an uncaught error belongs. For
 * a command on virtual time, that is a fifth of the CPU time. An error while the hook is paused still fails the worker.
 */
import { type AsyncHook, createHook } from 'node:async_hooks'

let tracking: AsyncHook | undefined
let pauses = 0

/** Call it before the first test is declared, which is when Node enables its hook. */
export function findTestTracking(): void {
  const prototype: AsyncHook = Object.getPrototypeOf(createHook({}))
  const { enable } = prototype
  prototype.enable = function (this: AsyncHook) {
    prototype.enable = enable
    tracking = this
    return enable.call(this)
  }
}

/** No test or hook may be declared until `work` has ended, except through a test's context. */
export async function untracked<T>(work: () => Promise<T>): Promise<T> {
  // The caller must be waiting first, so that it goes on within its test.
  await undefined
  pauses += 1
  tracking?.disable()
  try {
    return await work()
  } finally {
    pauses -= 1
    if (pauses === 0) tracking?.enable()
  }
}
