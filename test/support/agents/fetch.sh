#!/bin/sh
# Unpacks packages of another Debian suite into a folder, without touching the system:
#   sh test/support/agents/fetch.sh bullseye .vscode-test/agents/consul consul
# It asks the machine's own mirror, and then Debian's archive, to which a suite moves when its support has ended.
# Signatures are checked with debian-archive-keyring. DEBIAN_MIRRORS and DEBIAN_KEYRING name others.
set -eu
suite=$1
out=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$work/debs" "$work/parts" "$work/root"

own_mirror() {
  cat /etc/apt/sources.list /etc/apt/sources.list.d/*.sources /etc/apt/sources.list.d/*.list 2>/dev/null |
    awk '/^[ \t]*#/ { next } $1 == "URIs:" { print $2 } $1 == "deb" { for (i = 2; i <= NF; i++) if ($i ~ /:\/\//) { print $i; break } }' |
    grep -E '/debian/?$' | head -n 1
}

# The key of a suite that has moved to the archive is among the removed ones.
keyrings=${DEBIAN_KEYRING:-/usr/share/keyrings/debian-archive-keyring.gpg /usr/share/keyrings/debian-archive-removed-keys.gpg}

download_from() {
  cat >"$work/parts/suite.sources" <<SOURCES
Types: deb
URIs: $1
Suites: $suite
Components: main
Signed-By: $keyrings
SOURCES
  shift
  apt-get update -qq && (cd "$work/debs" && apt-get download -qq "$@")
}

cat >"$work/apt.conf" <<CONF
Dir::Etc::SourceList "/dev/null";
Dir::Etc::SourceParts "$work/parts";
Dir::State::Lists "$work/lists";
Dir::State::status "/dev/null";
Dir::Cache "$work/cache";
Acquire::Languages "none";
Acquire::Check-Valid-Until "false";
APT::Sandbox::User "root";
CONF
export APT_CONFIG="$work/apt.conf"

for mirror in ${DEBIAN_MIRRORS:-$(own_mirror) http://archive.debian.org/debian}; do
  download_from "$mirror" "$@" || continue
  for deb in "$work"/debs/*.deb; do dpkg -x "$deb" "$work/root"; done

  # Renamed into place at the end, so that an interrupted run leaves nothing half.
  rm -rf "$out"
  mkdir -p "$(dirname "$out")"
  mv "$work/root" "$out"
  exit 0
done
echo "no Debian mirror has $* in $suite" >&2
exit 1
