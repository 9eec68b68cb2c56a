/** The flame graph colours other than the layer colours, which are in layers.ts. */

/** Increases and decreases between two captures. */
export const GREW = '#d6604d'
export const SHRANK = '#4a98c9'

/** Boxes without a layer, in the light and dark themes. */
export const NEUTRAL = { light: '#e3e6e9', dark: '#9aa3ab' } as const

/** The label colour for all boxes. */
export const LABEL_INK = '#14181c'
