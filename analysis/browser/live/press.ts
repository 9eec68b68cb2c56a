/** Tracks whether a mouse button or finger is down. An element that is replaced during a press never gets the click. */
const POINTER_EVENTS = ['pointerdown', 'pointermove', 'pointerup', 'pointercancel'] as const
let isDown = false

export const isPressed = () => isDown

/** Calls `callback` after each release, once the click has been dispatched. */
export function whenReleased(callback: () => void): void {
  for (const kind of POINTER_EVENTS) {
    // A release outside the page fires no event, so it is detected on the next move.
    addEventListener(kind, ({ buttons }) => {
      const wasDown = isDown
      isDown = buttons !== 0
      if (wasDown && !isDown) setTimeout(callback)
    })
  }
}
