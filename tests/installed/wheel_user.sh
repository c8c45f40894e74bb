#!/usr/bin/env bash
# wheel_user.sh WHEEL: what an ordinary user does with the wheel on a system without SimGrid. wheel_test.sh runs it.
set -euo pipefail
[ "$(id -u)" -ne 0 ] || { echo "expected an ordinary user"; exit 1; }
if /sbin/ldconfig -p | grep 'simgrid\|ns3\|yaml-cpp\|libfmt\|sodium\|utf8proc\|pugixml'; then echo "expected a system without these"; exit 1; fi
cd "$(mktemp -d)"
python3 -m venv "my venv"
bin=$PWD/"my venv/bin"  # not activated: the command must still embed this interpreter
"$bin/pip" install --quiet --no-index "$1"
packages=$("$bin/python" -c 'import sysconfig; print(sysconfig.get_path("platlib"))')

echo "-- the command: a scenario of each folder has its recorded fingerprint"
scenarios=()
for folder in "$packages"/conclave/_prefix/share/conclave/scenarios/*/; do
  files=("$folder"*.yaml)
  [[ $folder == */thousands/ ]] || scenarios+=("${files[0]}")
done
"$bin/conclave" test "${scenarios[@]}" | tail -n 1
"$bin/conclave" run scenarios/consensus/pbft_4.yaml --no-trace --twice --set network.model=flow | tail -n 1
"$bin/conclave" run docs/examples/four_families.yaml --no-trace --quiet

echo "-- a protocol in Python, which imports a package of the environment"
"$bin/conclave" new protocol ledger --python >/dev/null
echo "VALUE = 7" >"$packages/only_here.py"
echo "import only_here" >>ledger/ledger.py
"$bin/conclave" test ledger/scenarios | tail -n 1

echo "-- import conclave, and a sweep"
"$bin/python" - <<'PYTHON'
import conclave
conclave.run("scenarios/python/attestations.yaml").assert_passed()
sweep = conclave.sweep({"scenario": "ledger/scenarios/ledger.yaml", "repetitions": 3})
sweep.assert_passed()
assert len(sweep.runs) == 3, sweep.runs
PYTHON

echo "-- every library has its licence"
licences=("$packages"/conclave-*.dist-info/licenses)
for library in "$packages"/conclave/_prefix/lib/*; do
  line=$(grep -F "${library##*/}, " "$licences/libraries.txt")
  grep -qi copyright "$licences/${line##*, }"
done
test -s "$licences/LGPL-2.1"

"$bin/pip" uninstall --quiet --yes conclave
test ! -e "$bin/conclave" -a ! -e "$packages/conclave"
