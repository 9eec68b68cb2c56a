#!/usr/bin/env bash
# Smoke test of the built-in adapters. Installs missing toolchains and servers, then runs main.ts.
# Without arguments it also profiles members in four languages, and diagnoses pods through a real Kubernetes API server.
#   test/smoke/run.sh            all adapters
#   test/smoke/run.sh foca serf  only these
#   test/smoke/run.sh --prepare  only fetch the missing conda-forge packages and build the adapters, which no other test uses
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# Adapter | conda-forge packages | Debian packages, if they are new enough and start no service.
PACKAGES=(
  "serf|go>=1.26|"
  "memberlist|go>=1.26|"
  "dskit|go>=1.26|"
  "foca|rust>=1.88 gcc|"
  "chitchat|rust>=1.88 gcc|"
  "kinship|python>=3.11 pip|python3 python3-pip"
  "scalecube|openjdk>=17 maven|default-jdk-headless maven"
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
is_missing() { [[ " $missing " == *" $1 "* ]]; }

install_from_conda() {
  [[ $# -gt 0 ]] || return
  local prefix="$TOOLS/${1%%[>=]*}"
  if [[ ! -f $prefix/installed ]]; then
    has micromamba || return
    say "installing $* from conda-forge into $prefix"
    timeout "$INSTALL_TIMEOUT" micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$@" || return
    touch "$prefix/installed"
  fi
  PATH=$prefix/bin:$PATH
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

missing=$("$NODE" test/smoke/main.ts --missing)

if [[ ${1:-} == --prepare ]]; then
  # The test itself tries again, and reports what is still missing.
  for entry in "${PACKAGES[@]}"; do
    IFS='|' read -r name conda _ <<<"$entry"
    # shellcheck disable=SC2086 # This is a list of packages.
    if is_missing "$name"; then install_from_conda $conda || true; fi
  done
  has kube-apiserver || install_from_conda "${KUBERNETES[@]}" || true
  "$NODE" test/smoke/main.ts --build || true
  exit 0
fi

for entry in "${PACKAGES[@]}"; do
  IFS='|' read -r name conda debian <<<"$entry"
  if [[ $# -gt 0 && " $* " != *" $name "* ]] || ! is_missing "$name"; then continue; fi
  # Debian starts this service on installation, which is acceptable only on a CI runner.
  if [[ $name == alertmanager && ${CI:-} == true ]]; then debian=prometheus-alertmanager; fi
  # shellcheck disable=SC2086 # These are lists of packages.
  install_from_conda $conda || install_from_debian $debian ||
    say "cannot install the packages for $name; continuing without them"
done

"$NODE" test/smoke/main.ts "$@"

simulate() { "$NODE" test/smoke/simulators.ts "$@" && "$NODE" test/smoke/advice.ts "$@"; }
if [[ $# -gt 0 ]]; then
  simulate "$@"
  exit
fi
# The simulations only compute, and the other two mostly wait.
simulate &
simulations=$!
"$NODE" test/smoke/planted-profiles.ts &
profiles=$!
has kube-apiserver || install_from_conda "${KUBERNETES[@]}" ||
  say "cannot install a Kubernetes API server; continuing without it"
status=0
"$NODE" test/smoke/kubernetes.ts || status=$?
for pid in "$simulations" "$profiles"; do wait "$pid" || status=$?; done
exit "$status"
