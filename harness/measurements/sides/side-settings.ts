/** The program and the settings with which a build is measured. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Executed } from '../../../analysis/records/executed.ts'
import type { RunOptions } from '../../run/run-options.ts'
import type { Build, Builds } from './side.ts'

/** `common` has the settings that the command chose for our agent. */
export function protocolOfBuild(
  { settings, agent }: Pick<Build, 'settings' | 'agent'>,
  common: ProtocolConfig,
): ProtocolConfig {
  return settings?.protocol ?? agent?.protocolFrom(common) ?? common
}

/**
 * Our agent chooses its Node options by its probe interval, which comparisons shorten. If the commits differ in the options
 * for their own interval, both keep those, because the change would otherwise not run.
 */
export function settingsOfSide(
  builds: Builds,
  side: keyof Builds,
  common: ProtocolConfig,
): Pick<RunOptions, 'program' | 'protocol'> {
  const { program, agent } = builds[side]
  const protocol = protocolOfBuild(builds[side], common)
  const [one, other] = [builds.base, builds.candidate].map((build) => build.agent?.nodeFlags.join())
  if (agent === undefined || one === undefined || other === undefined || one === other)
    return { program, protocol }
  return { program: { ...program, start: agent.startWithOwnFlags }, protocol }
}

/** What the build runs with these settings. A command chooses the probe interval of our agent only after its build. */
export function executedWith(build: Build, common: ProtocolConfig): Executed | undefined {
  const { executed, agent } = build
  if (executed === undefined || agent === undefined) return executed
  if (protocolOfBuild(build, common).probeIntervalMs === agent.probeIntervalMs) return executed
  return { ...executed, overridden: [...(executed.overridden ?? []), '--probe-interval'] }
}
