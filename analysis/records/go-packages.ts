/** The top-level packages of Go's standard library that both crash reports and profiles recognize. */
export const GO_PACKAGES: readonly string[] =
  'archive bufio bytes cmp compress container context crypto database encoding errors expvar flag fmt hash html internal io iter log maps math mime net os path reflect regexp runtime slices sort strconv strings sync syscall testing text time unicode unique uuid vendor weak'.split(
    ' ',
  )
