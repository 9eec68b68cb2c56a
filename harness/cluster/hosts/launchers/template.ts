/**
 * A custom launcher: any command that starts a program remotely and forwards its stdin and stdout, such as
 * `kubectl exec -i swimbench-{index} --`. The program and its arguments are appended unchanged.
 */
import { commandWords } from '../../../machine/command-words.ts'
import { refuse } from '../../../machine/option.ts'
import type { HostsChoice, Launcher } from './launcher.ts'

export function template(command: string, hosts: HostsChoice['hosts']): Launcher {
  if (!/\{(?:host|index)\}/.test(command)) {
    refuse(
      `--launcher ${JSON.stringify(command)} contains neither {host} nor {index}`,
      "Write it as 'kubectl exec -i swimbench-{index} --', with --hosts 3.",
    )
  }
  const names =
    typeof hosts === 'number' ? Array.from({ length: hosts }, (_, at) => `${at}`) : hosts
  if (names === undefined) {
    refuse(
      '--launcher needs --hosts with a count or a list of names',
      'Use --hosts 3, or --hosts a,b,c.',
    )
  }
  const [file = '', ...words] = commandWords(command)
  return {
    hosts: names,
    start(host, program) {
      const index = String(names.indexOf(host))
      const filled = words.map((word) =>
        word.replaceAll('{host}', host).replaceAll('{index}', index),
      )
      return { file, args: [...filled, ...program] }
    },
    [Symbol.asyncDispose]: async () => {},
  }
}
