/** A reporter for Node's test runner that sends each result from a worker to the runner. */
import type { TestEvent } from 'node:test/reporters'
import { inspect } from 'node:util'
import type { Result, WorkerMessage } from './results.ts'

export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  /** The file, then the enclosing suites and the test. */
  const names: string[] = []
  for await (const { type, data } of events) {
    if (type === 'test:start') names.splice(data.nesting, names.length, data.name)
    // This is how Node reports an error that is thrown after its test has ended.
    if (type === 'test:diagnostic' && data.message.startsWith('Error:')) yield `${data.message}\n`
    if (type !== 'test:pass' && type !== 'test:fail') continue

    const [file = '', ...path] = names.slice(0, data.nesting + 1)
    const send = (outcome: Result['outcome'], detail = '') => {
      const durationMs = data.details.duration_ms
      const result = { file, name: path.join(' > '), outcome, detail, durationMs }
      process.send?.({ result } satisfies WorkerMessage)
    }
    if (type === 'test:fail') {
      const { error } = data.details
      const isOnlyParent = 'failureType' in error && error.failureType === 'subtestsFailed'
      if (!isOnlyParent) send('failed', inspect(error.cause ?? error, { depth: 4 }))
    } else if (data.skip !== undefined) send('skipped', data.skip === true ? '' : `${data.skip}`)
    else if (data.details.type !== 'suite') send('passed')
  }
}
