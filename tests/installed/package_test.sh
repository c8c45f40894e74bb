#!/usr/bin/env bash
# The packages and the wheel on a Debian 12 that has nothing else. Needs root.
#     package_test.sh FOLDER_OF_PACKAGES [FOLDER_FOR_DEBIAN]
set -euo pipefail
. "$(dirname "$0")/debian.sh"
packages=$(realpath "$1")
if [ $# -gt 1 ]; then root=$2; else root=$(mktemp -d); trap 'rm -rf "$root"' EXIT; fi
debian bookworm "$root"
"$(dirname "$0")/wheel_test.sh" "$packages"/conclave-*.whl "$root"
rm -rf "$root/packages" && mkdir "$root/packages" && cp "$packages"/*.deb "$root/packages"

echo "== the program alone"
inside "$root" '
  apt-get update -qq && apt-get install -y -qq --no-install-recommends /packages/conclave_*.deb >/dev/null
  mkdir -p /work && cd /work
  conclave run docs/examples/four_families.yaml --no-trace | tail -n 4'

echo "== a scenario of each folder, and a protocol of somebody else, which includes every header that is made for it"
inside "$root" '
  apt-get install -y -qq --no-install-recommends /packages/conclave-dev_*.deb g++ make python3 libpython3.11 >/dev/null
  conclave test $(for folder in /usr/share/conclave/scenarios/*/; do ls "$folder"*.yaml | head -n 1; done | grep -v thousands) | tail -n 1
  python3 -c "import conclave; conclave.run(\"scenarios/python/attestations.yaml\").assert_passed()"
  cd /work && rm -rf ledger && conclave new protocol ledger >/dev/null && cd ledger
  (cd /usr/include/conclave && find core host observe words -name "*.hpp" -printf "#include \"%p\"\n" | sort) >headers.cpp
  sed -i "s/ledger.cpp)/ledger.cpp headers.cpp)/" CMakeLists.txt
  cmake -B build >/dev/null && cmake --build build -j "$(nproc)" | tail -n 1
  ctest --test-dir build --output-on-failure | tail -n 4'
