/** Static methods that Node 20 or 22 lacks. Report pages include this module, so it imports nothing. */

function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>()
  let index = 0
  for (const item of items) {
    const key = keyOf(item, index++)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [item])
    else group.push(item)
  }
  return groups
}

function withResolvers<T>(): PromiseWithResolvers<T> {
  const resolvers = {} as PromiseWithResolvers<T>
  resolvers.promise = new Promise((resolve, reject) =>
    Object.assign(resolvers, { resolve, reject }),
  )
  return resolvers
}

export const Map_groupBy: typeof Map.groupBy = Map.groupBy ?? groupBy

export const Object_groupBy: typeof Object.groupBy =
  Object.groupBy ??
  ((items, keyOf) => Object.setPrototypeOf(Object.fromEntries(groupBy(items, keyOf)), null))

export const Promise_withResolvers: typeof Promise.withResolvers =
  Promise.withResolvers?.bind(Promise) ?? withResolvers

export const RegExp_escape: typeof RegExp.escape =
  RegExp.escape ??
  ((text) => text.replace(/[ -/:-@[-^`{-~]/g, (sign) => `\\x${sign.charCodeAt(0).toString(16)}`))
