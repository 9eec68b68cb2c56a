/** Two virtual switches, as if each were on its own machine. */
import { takePorts } from '../../harness/machine/ports.ts'
import { SwitchProcess } from '../../harness/network/switch-process.ts'
import type { StartSwitches } from '../../harness/network/virtual-network.ts'

export const twoWires: StartSwitches = async (options) => {
  const ports = await takePorts('127.0.0.1', 0, 2)
  const wires = ports.map((port) => ({ address: '127.0.0.1', port }))
  const started = await Promise.all(
    wires.map((listensAt) => SwitchProcess.start({ ...options, listensAt })),
  )
  const key = '000102030405060708090a0b0c0d0e0f'
  await Promise.all(started.map((wire, own) => wire.ask({ ask: 'join', wires, own, key })))
  return started
}
