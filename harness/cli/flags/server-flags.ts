/** Where others can look at what goes on: nobody but this host, unless somebody says so. */
import { Flags } from '@oclif/core'
import { parseAddress } from '../../../agent/wire/address.ts'
import { UserError } from '../../machine/errors.ts'
import type { ServerAddress } from '../../machine/page-server.ts'

const ANYWHERE: ReadonlySet<string> = new Set(['0.0.0.0', '::'])

export const prometheusFlag = Flags.custom<ServerAddress>({
  summary: 'Serve Prometheus metrics on this address; :9464 listens on localhost only.',
  helpValue: '<address>',
  async parse(text) {
    const address = serverAddress(text)
    if (address !== undefined) return address
    throw new UserError(`${JSON.stringify(text)} is not a valid listen address`, {
      suggestion: 'Use :9464 for localhost only, or 0.0.0.0:9464 for all interfaces.',
      exitCode: 2,
    })
  },
})()

export const uiAtFlag = Flags.custom<ServerAddress>({
  summary: 'Listen address of the --ui page; :8080 listens on localhost only.',
  helpValue: '<address>',
  dependsOn: ['ui'],
  async parse(text) {
    const address = serverAddress(text)
    // Browsers are answered under the very address that they were given.
    if (address !== undefined && !ANYWHERE.has(address.host)) return address
    throw new UserError(`${JSON.stringify(text)} is not an address that a browser can open`, {
      suggestion:
        "Use :8080 for localhost only, or this machine's IP address and a port for remote access.",
      exitCode: 2,
    })
  },
})()

function serverAddress(text: string): ServerAddress | undefined {
  const address = parseAddress(text.startsWith(':') ? `127.0.0.1${text}` : text)
  return address !== undefined && address.port > 0 ? address : undefined
}
