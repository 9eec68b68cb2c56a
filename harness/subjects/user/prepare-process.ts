/** A confined process that runs the `prepare` of a commit's adapter. It writes each note, and then its answer, as a line of JSON to descriptor 3. */
import { writeSync } from 'node:fs'
import { messageOf } from '../../machine/errors.ts'
import { requireUserModule } from '../../machine/user-module.ts'
import type { Adapter } from '../adapter.ts'
import type { PrepareMessage } from './confined-prepare.ts'

const send = (message: PrepareMessage): void => void writeSync(3, `${JSON.stringify(message)}\n`)

try {
  const [source = '', pathInCheckout = '', request = ''] = process.argv.slice(2)
  const adapter = requireUserModule(source, pathInCheckout) as Adapter
  const note = (text: string): void => send({ note: text })
  send({ prepared: await adapter.prepare?.({ ...JSON.parse(request), note }) })
  process.exit()
} catch (error) {
  console.error(messageOf(error))
  process.exit(1)
}
