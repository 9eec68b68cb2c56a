/** Functions as Callgrind counts them, for tests that run no Valgrind. */

export const LIBRARY = 'github.com/hashicorp/memberlist'

/** `callers` has the number of calls by name. `lines` has the executed lines by their path in the checkout. */
export function counted(
  name,
  instructions,
  callers = {},
  { lines = {}, inclusive = {}, ...rest } = {},
) {
  const inCheckout = (path) => (path.startsWith('/') ? path : `/tmp/x/tree/${path}`)
  return {
    name,
    object: '/cache/memberlist',
    file: '/tmp/x/tree/state.go',
    line: 7,
    instructions,
    syscalls: 0,
    callers: new Map(Object.entries(callers)),
    inclusive: new Map(Object.entries(inclusive)),
    lines: new Map(Object.entries(lines).map(([path, numbers]) => [inCheckout(path), numbers])),
    ...rest,
  }
}
