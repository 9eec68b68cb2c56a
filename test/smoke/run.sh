#!/usr/bin/env bash
# Smoke test of the built-in adapters. Installs missing toolchains and servers, then runs the suite `smoke`.
# Without arguments it also profiles members in four languages, and diagnoses pods through a real Kubernetes API server.
#   test/smoke/run.sh            all adapters
#   test/smoke/run.sh foca serf  only these
#   test/smoke/run.sh --prepare  only install and build
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# Adapter | conda-forge packages | Debian packages, if they are new enough and start no service.
PACKAGES=(
  "serf|go>=1.27|"
  "memberlist|go>=1.27|"
  "dskit|go>=1.27|"
  "foca|rust>=1.100 gcc|"
  "chitchat|rust>=1.100 gcc|"
  "kinship|python>=3.15 pip|"
  "scalecube|openjdk>=25 maven|"
  "consul|consul|"
  "alertmanager||"
  "valkey|valkey-server|"
)
KUBERNETES=(kubernetes-server=1.34.3 kubernetes-client etcd)
TOOLS="${XDG_CACHE_HOME:-$HOME/.cache}/swimbench/smoke-tools"
NODE=$PWD/node_modules/.bin/node
INSTALL_TIMEOUT=10m

say() { printf 'smoke: %s\n' "$*"; }
has() { command -v "$1" >/dev/null 2>&1; }
is_missing() { grep -qx "$1" <<<"$missing"; }

install_from_conda() {
  [[ $# -gt 0 ]] || return
  local prefix="$TOOLS/${1%%[>=]*}"
  if [[ -f $prefix/installed ]]; then return; fi
  has micromamba || return
  say "installing $* from conda-forge into $prefix"
  timeout "$INSTALL_TIMEOUT" micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$@" || return
  # subjects.ts puts each folder with this file on the PATH.
  touch "$prefix/installed"
}

install_from_debian() {
  local apt=(env DEBIAN_FRONTEND=noninteractive timeout "$INSTALL_TIMEOUT" apt-get -q -y)
  [[ $# -gt 0 ]] && has apt-get || return
  if [[ $EUID -ne 0 ]]; then apt=(sudo -n "${apt[@]}"); fi
  say "installing $* with apt-get"
  "${apt[@]}" update >/dev/null || true
  "${apt[@]}" install --no-install-recommends "$@" >/dev/null
}

if [[ ! -x $NODE ]]; then
  say "the npm packages are missing; run ./setup.sh first" >&2
  exit 1
fi

only_prepares=false
if [[ ${1:-} == --prepare ]]; then
  only_prepares=true
  shift
fi
for name in "$@"; do
  if [[ " ${PACKAGES[*]}" == *" $name|"* ]]; then continue; fi
  say "$name is not an adapter. Choose from: ${PACKAGES[*]%%|*}" >&2
  exit 2
done

missing=$("$NODE" test/smoke/subjects.ts "$@")
for entry in "${PACKAGES[@]}"; do
  IFS='|' read -r name conda debian <<<"$entry"
  is_missing "$name" || continue
  # Debian starts this service on installation, which is acceptable only on a CI runner.
  if [[ $name == alertmanager && ${CI:-} == true ]]; then debian=prometheus-alertmanager; fi
  # shellcheck disable=SC2086 # These are lists of packages.
  install_from_conda $conda || install_from_debian $debian ||
    say "cannot install the packages for $name; continuing without them"
done
if [[ $# -eq 0 ]]; then
  has kube-apiserver || install_from_conda "${KUBERNETES[@]}" ||
    say "cannot install a Kubernetes API server; continuing without it"
fi
# All builds come first, so that no compiler competes with a cluster.
"$NODE" test/smoke/subjects.ts --build "$@"
if $only_prepares; then exit; fi

if [[ $# -eq 0 ]]; then exec "$NODE" test/main.ts smoke; fi
IFS='|'
exec "$NODE" test/main.ts smoke --name "\\b(?:$*)\$"
