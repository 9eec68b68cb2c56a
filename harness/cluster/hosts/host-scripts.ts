/**
 * The POSIX shell scripts that install and start swimbench on a host. Each is a single line, because ssh passes it
 * through the user's login shell, and csh and tcsh reject a line break inside quotes.
 */

/** A variable that is empty or relative is ignored, as in `userCache`. */
const CACHE = [
  'cache=/nowhere/.cache/swimbench',
  'case $HOME in /*) cache=$HOME/.cache/swimbench;; esac',
  'case $XDG_CACHE_HOME in /*) cache=$XDG_CACHE_HOME/swimbench;; esac',
].join('; ')
const PLACE = `${CACHE}; place=$cache/host-$1`
const DIGEST_PATTERN = '[0-9a-f]'.repeat(16)

export const MISSING = 'swimbench is missing on'

/**
 * Runs file `$2` of the build with digest `$1`. If that build is missing or cannot run, prints `MISSING`, followed by
 * the host's system, architecture and libc.
 */
export const RUN = [
  PLACE,
  // With a shared home directory, Node may be present and still not run on this host.
  'if "$place/bin/node" --version >/dev/null 2>&1',
  'then touch "$place"',
  'NODE_COMPILE_CACHE=$place/compiled exec "$place/bin/node" "$place/$2"',
  'fi',
  'case $(ldd --version 2>&1) in *musl*) libc=musl;; *GNU*|*GLIBC*) libc=glibc;; *) libc=;; esac',
  `echo "${MISSING} $(uname -sm) $libc"`,
].join('; ')

/** Unpacks the archive on stdin, atomically, into the folder that `RUN` uses. Removes builds unused for a week. */
export const UNPACK = [
  PLACE,
  'mkdir -p "$cache" || exit 1',
  `find "$cache" -maxdepth 1 -type d -name 'host-${DIGEST_PATTERN}*' -mtime +7 -exec rm -rf {} +`,
  'new=$(mktemp -d "$place.XXXXXX") || exit 1',
  `tar -xzf - -C "$new" && "$new/bin/node" -e 'if (!fs.existsSync(process.argv[2])) fs.renameSync(process.argv[1], process.argv[2])' "$new" "$place"`,
  'rm -rf "$new"',
  '"$place/bin/node" --version',
].join('; ')
