/** Groups consecutive items. */

/** Splits items into runs of neighbours that belong together. */
export function runsOf<Item>(
  items: readonly Item[],
  belongTogether: (earlier: Item, later: Item) => boolean,
): Item[][] {
  const runs: Item[][] = []
  for (const item of items) {
    const run = runs.at(-1)
    if (run !== undefined && belongTogether(run.at(-1) as Item, item)) run.push(item)
    else runs.push([item])
  }
  return runs
}
