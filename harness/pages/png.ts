/** Converts SVG to PNG. Without a font the text would silently be missing, so no PNG is produced in that case. */
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { join } from 'node:path'

/** PNGs have twice the size of the SVG, for high-resolution screens. */
const ZOOM = 2

const FONT_FOLDERS = [
  '/usr/share/fonts',
  '/usr/local/share/fonts',
  join(homedir(), '.fonts'),
  join(homedir(), '.local/share/fonts'),
  '/System/Library/Fonts',
  '/Library/Fonts',
]

/** Undefined if there are no fonts, or no resvg binary for this platform. The SVG remains. */
export async function pngOf(svg: string): Promise<Uint8Array | undefined> {
  if (!(await hasFonts())) return undefined
  const resvg = loadResvg()
  if (resvg === undefined) return undefined
  const image = await resvg.renderAsync(svg, {
    font: { loadSystemFonts: true, defaultFontFamily: 'DejaVu Sans' },
    fitTo: { mode: 'zoom', value: ZOOM },
  })
  return image.asPng()
}

let fontsFound: Promise<boolean> | undefined

/** Whether any font is installed. */
export function hasFonts(): Promise<boolean> {
  fontsFound ??= findFont()
  return fontsFound
}

async function findFont(): Promise<boolean> {
  for (const folder of FONT_FOLDERS.filter((path) => existsSync(path))) {
    const files = await readdir(folder, { recursive: true }).catch(() => [])
    if (files.some((file) => /\.(ttf|otf|ttc)$/i.test(file))) return true
  }
  return false
}

function loadResvg(): typeof import('@resvg/resvg-js') | undefined {
  try {
    return createRequire(import.meta.url)('@resvg/resvg-js')
  } catch {
    return undefined
  }
}
