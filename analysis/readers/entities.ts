/** Decodes the HTML entities that web pages and XML put into log lines. */

export const ENTITY = /&(lt|gt|amp|quot|apos|nbsp|#\d{2,4}|#x[\da-f]{2,4});/gi
const NAMED: Readonly<Record<string, string>> = {
  lt: '<',
  gt: '>',
  amp: '&',
  quot: '"',
  apos: "'",
  nbsp: ' ',
}

/** Control characters stay encoded, so that a line stays one line. */
export function withoutEntities(line: string): string {
  return line.replace(ENTITY, (entity, name: string) => {
    if (!name.startsWith('#')) return NAMED[name.toLowerCase()] ?? entity
    const code = Number(name.replace('#', '0'))
    return code < 0x20 ? entity : String.fromCharCode(code)
  })
}
