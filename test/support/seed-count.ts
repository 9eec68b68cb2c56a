/** The number of seeds for a property test: all of them in CI, and a third locally to save time. */
export function seedCount(all: number): number {
  return process.env['CI'] === undefined ? Math.ceil(all / 3) : all
}
