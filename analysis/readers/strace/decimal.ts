/** Converts the fractional digits of a time in seconds to nanoseconds. */

/**
 * The value in nanoseconds of the last digit, indexed by the number of digits after the decimal point. The values are
 * stored as doubles, because products of machine integers would overflow.
 */
export const UNIT_NS = new Float64Array([1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1])
