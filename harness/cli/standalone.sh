#!/usr/bin/env bash
# Bundles swimbench, its dependencies and Node into one executable, for Linux hosts that have neither Node nor npm:
#
#     npm run standalone          # writes ./swimbench-linux-x64, named after this platform
#
# On first use, the executable unpacks itself into the user's cache. It needs only sh, tar and gzip.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
to=$(realpath "${1:-swimbench-$(node -p 'process.platform + "-" + process.arch')}")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# Node's licence lies beside bin/ in its own releases, one package deeper on npm, and under share/doc in Debian.
prefix=$(node -p 'path.resolve(process.execPath, "../..")')
mkdir "$scratch/licenses"
cp "$root/LICENSE" "$scratch/licenses/swimbench.txt"
for file in "$prefix"/{share/doc/nodejs/copyright,LICENSE,node_modules/node-linux-*/LICENSE} "${NODE_LICENSE:-}"; do
  if grep -qsi 'node\.js' "$file"; then cp "$file" "$scratch/licenses/node.txt"; fi
done
if [ ! -f "$scratch/licenses/node.txt" ]; then
  echo "error: Node's licence was not found in $prefix: set NODE_LICENSE to its path" >&2
  exit 1
fi

# The archive that --hosts installs on remote hosts, plus the licences.
node -e 'import(process.argv[1]).then(({ ownProgram }) => ownProgram().pack(...process.argv.slice(2)))' \
  "$root/dist/harness/cluster/hosts/own-program.js" "$scratch/all" "$scratch/licenses"

digest=$(sha256sum "$scratch/all" | cut -c1-16)
cat >"$scratch/head" <<HEAD
#!/bin/sh
# swimbench, with its packages and its Node: unpacks itself, once, and starts.
set -e
cache=/nowhere/.cache/swimbench
case \$HOME in /*) cache=\$HOME/.cache/swimbench ;; esac
case \$XDG_CACHE_HOME in /*) cache=\$XDG_CACHE_HOME/swimbench ;; esac
place=\$cache/standalone-$digest
if [ ! -d "\$place" ]; then
  if ! mkdir -p "\$place.\$\$"; then
    echo "error: \$cache cannot be written: set XDG_CACHE_HOME to a folder with 300 MB free" >&2
    exit 1
  fi
  trap 'rm -rf "\$place.\$\$"' EXIT INT TERM
  tail -c +SIZE "\$0" | gzip -d | tar -x -C "\$place.\$\$" -f -
  # Another process may have unpacked it first.
  [ -d "\$place" ] || mv "\$place.\$\$" "\$place"
  rm -rf "\$place.\$\$"
fi
exec "\$place/bin/node" "\$place/dist/harness/cli/main.js" "\$@"
HEAD
# Insert the archive's offset, padded to the width of the placeholder.
sed -i "s/SIZE/$(printf '%-4d' $(($(wc -c <"$scratch/head") + 1)))/" "$scratch/head"
cat "$scratch/head" "$scratch/all" >"$to"
chmod +x "$to"
echo "$to: $(($(wc -c <"$to") / 1000000)) MB"
