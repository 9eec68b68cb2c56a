/**
 * Matches a user's regular expression in a worker. A short pattern can backtrack for years, and a link may bring one
 * along, so it never runs on the page's own thread.
 */

const DEADLINE_MS = 2000
/** The worker's first message starts the deadline, so that a slow start does not count against the pattern. */
const SOURCE = `onmessage = ({ data: { pattern, groups } }) => {
  postMessage(null)
  const expression = new RegExp(pattern, 'i')
  postMessage(groups.map((texts) => texts.some((text) => expression.test(text))))
}`
const url = URL.createObjectURL(new Blob([SOURCE], { type: 'text/javascript' }))

/** Calls `onResult` with whether any text of each group matches, or with the problem. Returns a function that cancels. */
export function matchPattern(
  pattern: string,
  groups: readonly (readonly string[])[],
  onResult: (result: boolean[] | string) => void,
): () => void {
  const worker = new Worker(url)
  let timer: number | undefined
  const cancel = () => {
    clearTimeout(timer)
    worker.onmessage = null
    worker.onerror = null
    worker.terminate()
  }
  const finish = (result: boolean[] | string) => {
    cancel()
    onResult(result)
  }
  worker.onmessage = ({ data }: MessageEvent<boolean[] | null>) => {
    if (data !== null) finish(data)
    else timer = setTimeout(finish, DEADLINE_MS, 'this regular expression is too slow; simplify it')
  }
  worker.onerror = (event) => {
    event.preventDefault()
    finish('no such text, and not a valid regular expression')
  }
  worker.postMessage({ pattern, groups })
  return cancel
}
