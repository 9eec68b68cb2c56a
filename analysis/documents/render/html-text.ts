/** Styled text in HTML. */
import type { Piece, Text } from '../document.ts'
import { type Html, html, unbroken } from '../escape.ts'

export function textHtml(text: Text): Html {
  return html`${(Array.isArray(text) ? text : [text as Piece]).map(pieceHtml)}`
}

export function pieceHtml(piece: Piece): Html {
  if (typeof piece === 'string') return html`${unbroken(piece)}`
  const { text, tone, look } = piece
  if (look === 'code') return html`<code>${text}</code>`
  const className = tone ?? (look === 'quiet' ? 'muted' : undefined)
  const content = html`${unbroken(text)}`
  const marked =
    className === undefined ? content : html`<span class="${className}">${content}</span>`
  return look === 'strong' ? html`<strong>${marked}</strong>` : marked
}

/** Encodes a relative path so that it cannot be mistaken for a URL with a scheme. */
export function relative(path: string): string {
  return `./${path.split('/').map(encodeURIComponent).join('/')}`
}
