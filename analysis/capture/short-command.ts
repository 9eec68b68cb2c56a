/** Shortens a command line for a title by removing directories from absolute paths and truncating the end. */
const CHARS_MAX = 60

/** Shortens `/usr/bin/node /srv/app/server.js --port 80` to `node server.js --port 80`. */
export function shortCommand(command: string): string {
  const words = command
    .split(/\s+/)
    .map((word) => (word.startsWith('/') ? word.slice(word.lastIndexOf('/') + 1) : word))
  const text = words.filter((word) => word !== '').join(' ')
  return text.length <= CHARS_MAX ? text : `${text.slice(0, CHARS_MAX - 1).trimEnd()}…`
}
