/** The two sides of a comparison, or of a step of a bisection. */

export const SIDES = ['base', 'candidate'] as const

export type SideName = (typeof SIDES)[number]
