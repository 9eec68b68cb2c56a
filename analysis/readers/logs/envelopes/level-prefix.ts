/** A leading level: `[WARN]`, `WARN`, logrus's `WARN[0012]`, zap's `warn<tab>`. */
import { type Layer, parseLevel } from '../log-record.ts'

const PREFIX =
  /^(?:\[ ?([A-Za-z]{3,8}) ?\]:?|([A-Z]{3,8})(?:\[\d+\]|:|(?=[\s[]))|([a-z]{4,7})(?:\t| {2})|(Err):)/

export function levelPrefix(text: string): Layer | undefined {
  const match = PREFIX.exec(text)
  if (match === null) return undefined
  const level = parseLevel(match[1] ?? match[2] ?? match[3] ?? match[4])
  return level && { message: text.slice(match[0].length), level }
}
