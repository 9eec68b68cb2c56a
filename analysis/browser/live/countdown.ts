/** The remaining time of an interactive run. It ticks by itself, because updates of a large cluster are rare. */
const label = document.getElementById('remaining')
let timer: ReturnType<typeof setInterval> | undefined

export function countDownFrom(remainingS: number | undefined): void {
  clearInterval(timer)
  if (label === null || remainingS === undefined) return
  let seconds = Math.ceil(remainingS)
  const tick = () => {
    label.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')} left`
    seconds = Math.max(0, seconds - 1)
  }
  tick()
  timer = setInterval(tick, 1000)
}

export function showFinishing(): void {
  clearInterval(timer)
  if (label !== null) label.textContent = 'Writing the report…'
  for (const control of document.querySelectorAll('#hands :is(button, select, input)')) {
    control.setAttribute('disabled', '')
  }
}
