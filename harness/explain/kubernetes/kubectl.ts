/** Runs the user's kubectl, and turns its failures into error messages. */
import { quotable } from '../../../analysis/readers/logs/redact.ts'
import { startCommand } from '../../machine/command.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { onAbort } from '../../machine/wait.ts'

export type KubectlCall = {
  /** Only read-only verbs are allowed, so the cluster is never changed. */
  readonly verb: 'get' | 'logs'
  readonly args: readonly string[]
  readonly signal?: AbortSignal | undefined
  readonly onPrompt?: ((text: string) => void) | undefined
  readonly take: (chunk: Buffer) => Promise<void> | void
}

/**
 * How long kubectl may produce no output. Its own --request-timeout is not used, because that flag turns off its
 * in-cluster configuration.
 */
const SILENCE_S_MAX = 60
const PROMPT_MS = 1000
const LINES_SHOWN = 5
const INSTALL =
  'Install kubectl (https://kubernetes.io/docs/tasks/tools/), or pass saved logs as files.'

/** Runs kubectl and passes its output to `take`. Returns kubectl's error message, or undefined if it succeeded. */
export async function kubectl({
  verb,
  args,
  signal,
  onPrompt,
  take,
}: KubectlCall): Promise<string | undefined> {
  if (signal?.aborted) throw interruptedError()
  await using command = await startCommand('kubectl', [verb, ...args], {
    install: INSTALL,
    runsAs: 'root',
  })
  let hasTimedOut = false
  const stop = (): void => {
    command.stdout.destroy()
    void command.stop(500)
  }
  const timer = setTimeout(() => {
    hasTimedOut = true
    stop()
  }, SILENCE_S_MAX * 1000)
  let shown = ''
  const promptTimer = setInterval(() => {
    const stderr = command.stderrTail
    if (stderr !== shown) onPrompt?.(summaryOf(stderr.slice(shown.length)))
    shown = stderr
  }, PROMPT_MS)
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
    clearInterval(promptTimer)
  }
  const exit = await command.exited
  const message = summaryOf(await command.lastWords())
  if (signal?.aborted || exit.signal === 'SIGINT') throw interruptedError()
  if (hasTimedOut) return `no answer for ${SILENCE_S_MAX} s${message && ` after: ${message}`}`
  if (exit.code === 0) return undefined
  return message || `kubectl ended with ${exit.code ?? exit.signal}`
}

/** A credential plugin gives the reason for a failed login before kubectl's own error, and repeats it at each retry. */
function summaryOf(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => /\w/.test(line) && !/^[IWE]\d{4} /.test(line))
  return [...new Set(lines)].slice(-LINES_SHOWN).map(quotable).join(' ')
}

function interruptedError(): UserError {
  return interrupted('interrupted while collecting from Kubernetes')
}

const LIST_REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /forbidden/i,
    'Ask for the rights to list pods, get pods and get pods/log, or choose another --namespace or --context.',
  ],
  [/unauthorized|must be logged in|credentials|sign in|log ?in\b/i, 'Log in to the cluster again.'],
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
      'Check that kubectl reaches the cluster, and that the context is the intended one.',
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
