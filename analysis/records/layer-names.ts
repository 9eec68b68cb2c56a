/** The layers that a profile frame can belong to. */
export const LAYER_NAMES = [
  'protocol',
  'wire',
  'transport',
  'telemetry',
  'runtime',
  'waiting',
  'v8',
  'kernel',
  'node',
  'script',
  'own',
  'library',
  'stdlib',
  'python',
  'native',
] as const
export type Layer = (typeof LAYER_NAMES)[number]

/** The layers that count as the measured program's own code. */
export const OWN_LAYERS: readonly Layer[] = [
  ...(['own', 'script'] as const),
  ...(['protocol', 'wire', 'transport', 'telemetry', 'runtime'] as const),
]
