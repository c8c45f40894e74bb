#!/usr/bin/env bash
# run.sh PROGRAM: requires that a program with sanitizers reports each of planted_faults.cpp, and passes the shipped scenarios.
set -euo pipefail
program=$1
source=$(realpath "$(dirname "$0")/../../..")
export ASAN_OPTIONS=handle_sigill=1  # undefined behaviour traps, and ASan then prints the stack
for fault in heap-buffer-overflow heap-use-after-free ILL; do
  if report=$(PLANTED_FAULT=$fault "$program" --version 2>&1) || [[ $report != *"AddressSanitizer: $fault"* ]]; then
    echo "the sanitizers miss the planted fault $fault: $report"
    exit 1
  fi
done
# The scenarios with a thousand agents would take an hour under the sanitizers.
mapfile -t folders < <(find "$source/scenarios" -mindepth 1 -maxdepth 1 -type d ! -name thousands | sort)
"$program" test "${folders[@]}" | grep -v '^✔'
