/**
 * Tracks whether swimbench is running as a library inside another program, the host process. The command line tunes its
 * own process for measuring, with V8 flags, forced garbage collections and thread scheduling. During a library call the
 * process belongs to the host, so that tuning is disabled.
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
