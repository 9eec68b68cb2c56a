/** Removes secrets from log text before it is quoted. */

const QUOTE_CHARS_MAX = 400
const SECRETS = new RegExp(
  [
    // dockerd prints its keyring as lists of bytes.
    String.raw`(\bKeys?:)\[(?: ?[\d[\]])*`,
    String.raw`(\b(?:Bearer|Basic) )\S+`,
    String.raw`((?:token|secret|passw(?:or)?d|credential|encrypt(?![a-z])|(?:\b|_|api|access)key(?![a-z]))\w{0,20}\\?"?(?:=|: ?))(?:\\?"[^"]*"?|'[^']*'?|[^\s,&]+)`,
    String.raw`(://)[^\s/@]+(?=@)`,
    // Gossip keys of 16, 24 and 32 bytes in base64, and Swarm join tokens.
    String.raw`(?<![\w+/-])(?:[a-z\d+/]{22}==|[a-z\d+/]{43}=|(?![\da-f]{32})[a-z\d+/]{32}(?![\w+/-])|SWMTKN-\S+)`,
  ].join('|'),
  'gi',
)

/** One line of limited length, without keys, tokens or passwords. */
export function quotable(text: string): string {
  const line = text
    .replace(
      SECRETS,
      (_, keys, scheme, name, url) => `${keys ?? scheme ?? name ?? url ?? ''}[redacted]`,
    )
    .replace(/ ?\p{Cc}[\p{Cc} ]*/gu, ' ')
    .trim()
  return line.length > QUOTE_CHARS_MAX ? `${line.slice(0, QUOTE_CHARS_MAX)}…` : line
}
