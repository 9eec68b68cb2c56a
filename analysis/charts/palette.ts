/**
 * The colours of charts and reports by role, for light and dark themes. Blue, amber and red differ in lightness as well
 * as in hue, so that they are distinguishable for colour-blind readers and in greyscale print (after Okabe & Ito and
 * Paul Tol).
 */

export type Palette = Readonly<typeof LIGHT>

export type ColorName = keyof Palette

/** One colour per side, assigned in order. No implementation gets special treatment. */
export const HUES: readonly ColorName[] = ['first', 'second', 'third', 'suspect', 'dead', 'left']

export function hueAt(index: number): ColorName {
  return HUES[index % HUES.length] ?? 'first'
}

export const LIGHT = {
  background: '#ffffff',
  ink: '#1d2329',
  muted: '#5c6670',
  grid: '#e4e7ea',
  /** Main and second series. */
  first: '#0b62a8',
  second: '#c2570c',
  third: '#6b4ba3',
  /** Single samples beside a line. */
  faint: '#7fa8cc',
  alive: '#b9d5ea',
  suspect: '#f0a30a',
  dead: '#9c1c31',
  left: '#aab2b9',
}

export const DARK: Palette = {
  background: '#15191e',
  ink: '#e6e9ec',
  muted: '#9aa4ae',
  grid: '#2b323a',
  first: '#5fb0ee',
  second: '#f0924a',
  third: '#b79be8',
  faint: '#41729b',
  alive: '#2c5675',
  suspect: '#f5b93c',
  dead: '#f2556d',
  left: '#66717b',
}
