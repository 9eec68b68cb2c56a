/** Clamps the outliers of a series to the range of its other values, so that they do not stretch a chart. */

/** `strays` holds the indexes of the outliers in `values`. */
export function clampOutliers(
  values: readonly (number | null)[],
  strays: readonly number[],
): readonly (number | null)[] {
  const inliers = values.flatMap((value, index) =>
    value === null || strays.includes(index) ? [] : value,
  )
  const [low, high] = [Math.min(...inliers), Math.max(...inliers)]
  return values.map((value, index) =>
    value === null || !strays.includes(index) ? value : Math.max(low, Math.min(high, value)),
  )
}
