/** The formats in which runs can be exported. */
export const TABLE_FORMATS = ['parquet', 'csv', 'openmetrics'] as const
export type TableFormat = (typeof TABLE_FORMATS)[number]
