/** The part of a log line that stays the same when it repeats. Stored schedules contain it, so it must not change. */

const LENGTH_MAX = 200
/** Colours, then the time and level that loggers put before a message. */
const PREFIX =
  /^(?:[\s[\]():|/.,+\d-]|(?<=\d)[TZ]|\b(?:time|ts|level|lvl|msg)=|\b(?:ERR|ERROR|WARN|WARNING|FATAL|SEVERE|error|warn|warning)\b)+/
/**
 * Quoted text, IPv6 addresses, hexadecimal ids, and any word that has a digit: numbers, addresses and most names. A word
 * without a digit is captured and kept, so that the search does not start again at each of its letters.
 */
const VARIABLE =
  /(?<!\bmsg=|\berr=|\berror=)"[^"\s]*"|(?<!\w)'[^'\s]*'|([a-z_.:/-]+(?![\w.:/-]))|\[?(?:[\da-f]{0,4}:){2}[a-f:]*\d[\da-f:]*\]?|[a-z_.:/-]*\d(?:[\w.:/-]*\w)?/gi

/** An error line without its time, level, numbers, addresses and names. */
export function lineSignature(line: string): string {
  return line
    .slice(0, 4 * LENGTH_MAX)
    .replace(PREFIX, '')
    .replace(VARIABLE, (_, word?: string) => word ?? '#')
    .replace(/#(?:[\s,]+#)+/g, '#')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, LENGTH_MAX)
}
