/** Starts JVMs so that a profiler can see them. */
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { javaIndex, type ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { JVM_OPTIONS, jvmEnvironment } from './attach.ts'

/**
 * A command that names `java` gets the options as arguments. A JVM behind a wrapper can only get them through its environment,
 * which its children inherit. `environment` has further variables.
 */
export function jvmLaunch(
  program: MemberProgram | undefined,
  environment: Readonly<Record<string, string>> = {},
): Pick<ToolLaunch, 'environment' | 'javaOptions'> {
  const command = program && sampleCommand(program, PRESETS.default)
  const isJava = command !== undefined && javaIndex([command.file, ...command.args]) >= 0
  return isJava
    ? { javaOptions: JVM_OPTIONS, environment }
    : { environment: { ...jvmEnvironment(), ...environment } }
}
