/** The shell of every HTML page: a single file whose Content Security Policy forbids loading anything else. */
import { elementText, type Html, html } from './escape.ts'
import { PAGE_STYLE } from './style.ts'

const POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; worker-src blob:; img-src data:; base-uri 'none'; form-action 'none'"

export type PageShell = {
  readonly title: string
  /** CSS in addition to the common page style. */
  readonly style?: string
  readonly body: Html
  /** Allows the page to connect to the server that served it. */
  readonly mayConnect?: boolean
  /** The message shown when JavaScript is disabled. */
  readonly withoutScript: string
  /** Elements with data and scripts. */
  readonly scripts: Html
}

export function pageShell(page: PageShell): string {
  const { title, style = '', mayConnect = false, body, withoutScript, scripts } = page
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${mayConnect ? `${POLICY}; connect-src 'self'` : POLICY}">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${elementText(PAGE_STYLE + style)}</style>
</head>
<body>
<a class="skip" href="#content">Skip to the content</a>
<div class="page">
${body}
</div>
<noscript><p class="page">${withoutScript}</p></noscript>
${scripts}
</body>
</html>
`.text
}
