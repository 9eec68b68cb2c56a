/**
 * Recognizes the samples of a system-wide profile in which a CPU had nothing to do. The kernel then runs its idle task,
 * `swapper` on Linux. Interrupts that arrive meanwhile run on that task's stack, and are work: they receive packets.
 */

/** Readers put this frame at the bottom of an idle stack, which makes the whole stack idle time. */
export const IDLE_FRAME = { name: '(idle)', file: '', line: 0 }

/** With or without the CPU, the process id and the thread id: `swapper/3`, `swapper-0/0`. An unknown id is `?`. */
const IDLE_TASK = /^\[?swapper(?:[/_ -](?:\d{1,5}|\?)){0,3}\]?$/
/** For stacks without a task name. The last two are from DTrace on FreeBSD and illumos. */
const IDLE_LOOP = /^(?:cpu_startup_entry|cpuidle_idle_call|kernel`sched_idletd|unix`idle)\b/
const INTERRUPT =
  /^(?:__)?(?:do_softirq|softirqentry_text_start|handle_softirqs|irq_exit|do_IRQ|handle_irq_event|handle_\w+_irq|(?:asm_)?common_interrupt|(?:asm_)?sysvec_|(?:smp_)?apic_timer_interrupt|el1_interrupt|el1_irq|gic_handle_irq|net_rx_action)/

/** `names` are a stack's frames, outermost first, with or without the name of its task before them. */
export function isIdleStack(names: readonly string[]): boolean {
  const isIdleTask =
    IDLE_TASK.test(names[0] ?? '') || names.some((name) => IDLE_LOOP.test(name.replace('_[k]', '')))
  return isIdleTask && !isInInterrupt(names)
}

export function isInInterrupt(names: readonly string[]): boolean {
  return names.some((name) => INTERRUPT.test(name))
}
