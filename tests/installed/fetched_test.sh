#!/usr/bin/env bash
# A project that gets Conclave by FetchContent from a git URL, here this checkout's last commit, and builds all of it with the
# address and undefined-behaviour sanitizers. That build then runs the shipped scenarios.
# fetched_test.sh PROGRAM SOURCE_FOLDER
set -euo pipefail
program=$(realpath "$1")
source=$(realpath "$2")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
"$program" new protocol ledger --from "file://$(git -C "$source" rev-parse --path-format=absolute --git-common-dir)" >/dev/null
grep -q "GIT_TAG $(git -C "$source" rev-parse HEAD) " ledger/CMakeLists.txt
cat "$source/tests/campaigns/sanitized/planted_faults.cpp" >>ledger/ledger.cpp
# Undefined behaviour traps, which compiles faster than a message does. ASan then prints the stack.
export ASAN_OPTIONS=handle_sigill=1
cmake -S ledger -B ledger/build -G Ninja -DCMAKE_BUILD_TYPE=None -DCMAKE_CXX_FLAGS="-Og -fsanitize-undefined-trap-on-error" \
      -DCONCLAVE_SANITIZE=ON -DCMAKE_DISABLE_FIND_PACKAGE_Conclave=ON >/dev/null
cmake --build ledger/build --target ledger_conclave ledger_conclave_quorum_one_too_small | tail -n 1
ctest --test-dir ledger/build --output-on-failure | tail -n 4
"$source/tests/campaigns/sanitized/run.sh" ledger/build/ledger_conclave
