/** Runs the user's kubectl, and turns its failures into error messages. */
import { quotable } from '../../../../analysis/readers/logs/redact.ts'
import { startCommand } from '../../../machine/command.ts'
import { interrupted, UserError } from '../../../machine/errors.ts'
import { onAbort } from '../../../machine/wait.ts'

export type KubectlCall = {
  /** Only read-only verbs are allowed, so the cluster is never changed. */
  readonly verb: 'get' | 'logs'
  readonly args: readonly string[]
  readonly signal: AbortSignal | undefined
  readonly take: (chunk: Buffer) => Promise<void> | void
}

/**
 * How long kubectl may produce no output. Its own --request-timeout is not used, because that flag turns off its
 * in-cluster configuration.
 */
const SILENCE_S_MAX = 60
const INSTALL =
  'Install kubectl (https://kubernetes.io/docs/tasks/tools/), or pass saved logs as files.'

/** Runs kubectl and passes its output to `take`. Returns kubectl's error message, or undefined if it succeeded. */
export async function kubectl({
  verb,
  args,
  signal,
  take,
}: KubectlCall): Promise<string | undefined> {
  if (signal?.aborted) throw interruptedError()
  await using command = await startCommand('kubectl', [verb, ...args], { install: INSTALL })
  let hasTimedOut = false
  const stop = (): void => {
    command.stdout.destroy()
    void command.stop(500)
  }
  const timer = setTimeout(() => {
    hasTimedOut = true
    stop()
  }, SILENCE_S_MAX * 1000)
  using _abort = onAbort(signal, stop)
  try {
    for await (const chunk of command.stdout as AsyncIterable<Buffer>) {
      timer.refresh()
      await take(chunk)
    }
    await command.exited
  } catch (error) {
    if (!hasTimedOut && !signal?.aborted) throw error
  } finally {
    clearTimeout(timer)
  }
  const exit = await command.exited
  const lines = (await command.lastWords()).trim().split('\n')
  if (signal?.aborted || exit.signal === 'SIGINT') throw interruptedError()
  if (hasTimedOut) return `no answer for ${SILENCE_S_MAX} s`
  if (exit.code === 0) return undefined
  return quotable(lines.at(-1) ?? '') || `kubectl ended with ${exit.code ?? exit.signal}`
}

function interruptedError(): UserError {
  return interrupted('interrupted while collecting from Kubernetes')
}

const LIST_REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /forbidden/i,
    'Ask for the rights to list pods and get pods/log, or choose another --namespace or --context.',
  ],
  [
    /unauthorized|must be logged in|credentials/i,
    'Log in to the cluster again, and check with kubectl get pods.',
  ],
  [/context/, 'List your contexts with kubectl config get-contexts.'],
  [
    /requirement|selector/,
    'Write the selector as for kubectl, such as app.kubernetes.io/name=loki.',
  ],
]

export function listFailure(message: string): UserError {
  return new UserError(`kubectl could not list the pods: ${message}`, {
    suggestion:
      LIST_REMEDIES.find(([pattern]) => pattern.test(message))?.[1] ??
      'Check the connection with kubectl get pods, and the context with kubectl config current-context.',
    exitCode: 2,
  })
}

/** Returns one fixed message per cause, so that pods with the same problem can be reported together. */
export function logFailure(message: string): string {
  if (/forbidden/i.test(message)) return 'the request was denied'
  if (/\(NotFound\)/.test(message)) return 'the pod was deleted during the collection'
  if (/is waiting to start|does not have a host assigned/.test(message))
    return 'its container has not started'
  return message
}
