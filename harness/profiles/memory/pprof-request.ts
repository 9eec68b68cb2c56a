/** Turns an adapter's `pprof` into the parts of an HTTP request. */
import { unescape as decode } from 'node:querystring'
import { rememberSecrets } from '../../machine/credentials.ts'

export type PprofRequest = {
  /** A TCP port of the member, or the path of a Unix socket. */
  readonly at: number | string
  /** `profile` is a name with an optional query, such as `heap?gc=1`. */
  pathOf(profile: string): string
  readonly headers: Readonly<Record<string, string>>
}

const STANDARD_PATH = '/debug/pprof'

/** A URL gives the port, a prefix before `/debug/pprof`, a query, and `TOKEN@` or `USER:PASSWORD@`. No error quotes it. */
export function pprofRequest(named: number | string, memberHost: string): PprofRequest {
  if (typeof named === 'number' || named.startsWith('/'))
    return { at: named, pathOf: (profile) => `${STANDARD_PATH}/${profile}`, headers: {} }
  const url = URL.parse(named)
  if (url === null) throw new Error('its URL is not valid; use encodeURIComponent for a token')
  if (![memberHost, 'localhost', '127.0.0.1'].includes(url.hostname))
    throw new Error("its URL must name localhost or the member's host")
  const [user, password] = [decode(url.username), decode(url.password)]
  for (const secret of [password || user, url.searchParams.get('token')])
    if (secret) rememberSecrets(`--token ${secret}`)
  const folder = url.pathname.replace(/\/+$/, '')
  const path = folder.endsWith('/pprof') ? folder : `${folder}${STANDARD_PATH}`
  const authorization = password
    ? `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`
    : `Bearer ${user}`
  return {
    at: Number(url.port || 80),
    pathOf: (profile) =>
      `${path}/${profile}${profile.includes('?') ? url.search.replace('?', '&') : url.search}`,
    headers: user || password ? { authorization } : {},
  }
}
