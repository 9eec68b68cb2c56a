/**
 * Resources that last as long as one test file. An `after` hook cannot release them: it would run before the file's other
 * hooks, and not at all if `--name` selects none of the file's tests.
 */
let scope = new DisposableStack()

/** The worker opens a scope before it loads a file, and disposes of it when the file has ended. */
export function openFileScope(): DisposableStack {
  scope = new DisposableStack()
  return scope
}

export function disposeAfterFile(resource: Disposable): void {
  scope.use(resource)
}
