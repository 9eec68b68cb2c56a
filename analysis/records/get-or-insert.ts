/** Returns the map's value for the key. If there is none, `create` supplies one, which is stored. */
export function getOrInsert<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  return map.get(key) ?? (map.set(key, create()).get(key) as Value)
}
