/** Programs echo their configuration. This masks the secrets that a member was started with in its output. */
import { MASK } from '../../machine/credentials.ts'

/** `--token=VALUE`, `-encrypt VALUE`, `API_KEY=VALUE`, `"password": "VALUE"`. Shorter values would mask ordinary text. */
const ASSIGNED =
  /(?:pass(?:word|wd|phrase)?|secret|token|key|encrypt|auth)["']?(?: *[=:] *| +)["']?(?:Bearer |Basic )?(?!-)([^\s"',]{6,})/gi
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s@]{6,})@/g

/** `configuration`: command lines, `NAME=value` pairs and the contents of files. */
export function redactor(configuration: readonly string[]): (text: string) => string {
  const all = configuration.join('\n')
  const matches = [...all.matchAll(ASSIGNED), ...all.matchAll(URL_PASSWORD)]
  const secrets = matches.flatMap(([, value]) => value ?? []).sort((a, b) => b.length - a.length)
  return (text) => secrets.reduce((masked, secret) => masked.replaceAll(secret, MASK), text)
}
