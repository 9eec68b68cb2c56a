/** The same settings as options of swimbench, memberlist and Serf. */
import { turnedSettings } from '../../cluster/implementations/memberlist/settings.ts'
import type { AdvisableSettings } from './candidates.ts'

const DEFAULTS = { wan: 'DefaultWANConfig', lan: 'DefaultLANConfig', local: 'DefaultLocalConfig' }

/** Line by line, by program. */
export function inOtherWords(advisable: AdvisableSettings): Record<string, string[]> {
  const { preset, protocol, settings } = advisable
  const turned = turnedOptions(advisable)
  const flags = Object.entries({
    ...settings,
    // memberlist has as many as its suspicions allow; our own agents are told.
    ...(turned.length > 0 && { confirmations: protocol.confirmationCount }),
  }).map(([flag, value]) => `--${flag} ${value}`)
  return {
    swimbench: [`swimbench run ${flags.join(' ')}`],
    memberlist: [
      `config := memberlist.${DEFAULTS[preset]}()`,
      ...turned.map((option) => `config.${option}`),
    ],
    // Its agents have profiles and nothing else; the library has memberlist's options.
    Serf:
      turned.length === 0
        ? [`serf agent -profile=${preset}`]
        : [
            'config := serf.DefaultConfig()',
            ...turned.map((option) => `config.MemberlistConfig.${option}`),
          ],
  }
}

/** What differs from the preset, as Go assigns it. */
function turnedOptions({ preset, protocol }: AdvisableSettings): string[] {
  return Object.entries(turnedSettings(preset, protocol, [])).map(([name, value]) => {
    const isDuration = /(Interval|Timeout)$/.test(name)
    return `${name} = ${isDuration ? `${value / 1e6} * time.Millisecond` : value}`
  })
}
