/** The cluster falls into two parts that do not hear each other, and becomes one again. */
import type { Scenario } from './scenario.ts'

export const partition: Scenario<'cutFor' | 'minority'> = {
  summary: 'Splits the cluster in two and heals it; measures convergence time.',
  options: {
    cutFor: {
      unit: 'duration',
      summary: 'Length of each partition.',
      default: 15_000,
      min: 1,
    },
    minority: { unit: 'share', summary: 'Fraction of members on the smaller side.', default: 0.5 },
  },
  needs: ['network'],
  async run(stage, { cutFor, minority }) {
    while (stage.leftMs() > 0) {
      const { members } = stage
      const few = stage.pick(members, Math.max(1, Math.floor(members.length * minority)))
      const others = members.filter((member) => !few.includes(member))
      const heal = await stage.disturb({ from: few, to: others, cut: true })
      const healBack = await stage.disturb({ from: others, to: few, cut: true })
      await stage.wait(cutFor)
      await heal()
      await healBack()
      await stage.agreed()
    }
  },
}
