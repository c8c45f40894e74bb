#!/usr/bin/env bash
# interpreters_test.sh PROGRAM FOLDER VERSION...: the Python tutorial, the shipped Python scenarios and the tests with SciPy and
# NetworkX, on these versions of Python; on the last one also the tests with HTTP clients. It installs them from conda-forge into
# FOLDER, and keeps them there.
set -euo pipefail
command -v micromamba >/dev/null || { echo "this test installs interpreters with micromamba, which is not on the PATH"; exit 1; }
project=$(realpath "$(dirname "$0")/../..")
export CONCLAVE=$(realpath "$1") PYTHONPATH=$project/tests/cli PYTHONDONTWRITEBYTECODE=1
mkdir -p "$2"
folder=$(realpath "$2")
shift 2
last=${*: -1}

for version in "$@"; do
  echo "== Python $version"
  prefix=$folder/$version
  packages=(numpy scipy networkx pandas greenlet)
  [ "$version" != "$last" ] || packages+=(aiohttp httpx openai)
  grep -qsxF "${packages[*]}" "$prefix/complete" ||
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "python=$version" "${packages[@]}"
  # Some builds have the shared library in a package of its own.
  [ -e "$prefix/lib/libpython$version.so.1.0" ] ||
    micromamba install --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "libpython=$version"
  echo "${packages[*]}" >"$prefix/complete"
  export CONCLAVE_PYTHON=$prefix/bin/python3
  (
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_application_guards_test.py" Libraries
    "$CONCLAVE_PYTHON" "$project/tests/project/docs/pages.py" "$CONCLAVE" "$project"/docs/{tutorial-protocol,python}.md
    "$CONCLAVE" test "$project/scenarios/python" | grep -v '^✔'
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_randomness_test.py"
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_event_order_test.py"
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_versions_test.py" Versions
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_stand_ins_test.py" Programs
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_blocking_test.py" Threads
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_write_stops_test.py" -k kill -k nothing
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_busy_waits_test.py"
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_debugging_test.py" -k dict
    [ "$version" = "$last" ] || exit 0
    "$CONCLAVE_PYTHON" "$project/tests/cli/python/python_gateway_test.py" Libraries.test_a_task_of_two_calls_on_one_connection
    "$CONCLAVE_PYTHON" "$project/tests/installed/openai_client_test.py"
  )
done
