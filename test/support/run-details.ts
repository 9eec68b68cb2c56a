import * as fc from 'fast-check'

/** Runs a property, and returns a failure instead of throwing it. */
export async function runDetails<Inputs>(
  property: fc.Property<Inputs>,
  parameters: fc.Parameters<Inputs>,
): Promise<fc.RunDetails<Inputs>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Inputs>>()
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })]
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true })
  return await promise
}
