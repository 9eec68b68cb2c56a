/** The virtual machine for the test of one module. Importing this file puts the process on it, until the tests end. */
import { after } from 'node:test'
import { tuneWorker } from '../../runner/worker-tuning.ts'
import { type Instrument, MISCONDUCT } from '../misconduct/kinds.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap } from '../mocks.ts'
import { VirtualMachine } from './machine.ts'
import type { Member } from './member.ts'

export type Scene = {
  /** Default: all members are healthy. */
  readonly misconduct?: Exclude<keyof typeof MISCONDUCT, 'no start' | 'one in three'> | undefined
  /** Default: the second member of each cluster. */
  readonly isChosen?: (member: Member) => boolean
  /** The member's age when it misbehaves. */
  readonly onsetMs?: number
  readonly instrument?: Instrument
}

/** The virtual machine runs any command that has the flags of our agent. */
export const ADAPTER = {
  name: 'gossiper',
  decoder: 'memberlist',
  command: ({ address, seeds, protocol }) => [
    ...['sh', '--bind', address, '--config', JSON.stringify(protocol)],
    ...seeds.flatMap((seed) => ['--join', seed]),
  ],
}

const resources = new AsyncDisposableStack()
resources.use(await tuneWorker())
for (const mock of [emptyCharts, simulationsInThisThread, untunedHeap]) resources.use(mock())
const machine = resources.use(new VirtualMachine())
after(() => resources.disposeAsync())

export function play<T>(scene: Scene, work: () => Promise<T>): Promise<T> {
  const { misconduct, isChosen = isSecond, onsetMs = 3000, instrument = 'switch' } = scene
  const start = (actor: Member): void => {
    if (misconduct !== undefined && isChosen(actor))
      actor.process.after(onsetMs, () => MISCONDUCT[misconduct].act({ actor, machine, instrument }))
    actor.start()
  }
  return machine.run({ start, simulate() {}, refusesNamespace: () => false }, work)
}

function isSecond({ network }: Member): boolean {
  return network.running === 1
}
