/** Where others can look at what goes on: nobody but this host, unless somebody says so. */
import { Flags } from '@oclif/core'
import { parseAddress } from '../../../agent/wire/address.ts'
import { UserError } from '../../machine/errors.ts'
import type { ServerAddress } from '../../machine/page-server.ts'

const ANYWHERE: ReadonlySet<string> = new Set(['0.0.0.0', '::'])

export const prometheusFlag = Flags.custom<ServerAddress>({
  summary: 'Let Prometheus fetch what is seen from here; :9464 is for this host alone.',
  helpValue: '<address>',
  async parse(text) {
    const address = serverAddress(text)
    if (address !== undefined) return address
    throw new UserError(`${JSON.stringify(text)} is no address`, {
      suggestion: 'Write :9464 for this host alone, or 0.0.0.0:9464 for whoever can reach it.',
      exitCode: 2,
    })
  },
})()

export const uiAtFlag = Flags.custom<ServerAddress>({
  summary: 'Where the page of --ui is served; :8080 is for this host alone.',
  helpValue: '<address>',
  dependsOn: ['ui'],
  async parse(text) {
    const address = serverAddress(text)
    // Browsers are answered under the very address that they were given.
    if (address !== undefined && !ANYWHERE.has(address.host)) return address
    throw new UserError(`${JSON.stringify(text)} is no address for a browser`, {
      suggestion: 'Write :8080 for this host alone, or the address by which others reach it, too.',
      exitCode: 2,
    })
  },
})()

function serverAddress(text: string): ServerAddress | undefined {
  const address = parseAddress(text.startsWith(':') ? `127.0.0.1${text}` : text)
  return address !== undefined && address.port > 0 ? address : undefined
}
