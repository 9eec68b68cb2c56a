/**
 * The command line tunes its process for measuring: V8 flags, forced garbage collections and thread
 * scheduling. During a library call the process belongs to another program, and all of that is off.
 */
let libraryCalls = 0

export function enterHostProcess(): Disposable {
  libraryCalls++
  return {
    [Symbol.dispose]() {
      libraryCalls--
    },
  }
}

export function isHostProcess(): boolean {
  return libraryCalls > 0
}
