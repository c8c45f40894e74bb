#!/usr/bin/env bash
# The wheel on a Debian 12 that has only Python: wheel_test.sh WHEEL FOLDER_WITH_DEBIAN. It works in a copy. Needs root.
set -euo pipefail
. "$(dirname "$0")/debian.sh"
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
cp -a "$2/." "$root"
install -d "$root/wheel" && install -m 644 "$1" "$(dirname "$0")/wheel_user.sh" "$root/wheel"

echo "== the wheel, for an ordinary user"
inside "$root" '
  if dpkg -s conclave >/dev/null 2>&1; then apt-get autopurge -y -qq "conclave*" >/dev/null; fi  # of an earlier test
  apt-get update -qq && apt-get install -y -qq --no-install-recommends python3-venv libpython3.11 >/dev/null
  useradd --create-home user
  runuser -u user -- env -i HOME=/home/user PATH=/usr/bin:/bin bash /wheel/wheel_user.sh /wheel/*.whl'
