#!/usr/bin/env bash
# run.sh PROGRAM FOLDER: ordinary programs for five frameworks against the gateway. It installs the frameworks from conda-forge into
# FOLDER, and keeps them there.
set -euo pipefail
command -v micromamba >/dev/null || { echo "this test installs packages with micromamba, which is not on the PATH"; exit 1; }
here=$(realpath "$(dirname "$0")")
export CONCLAVE=$(realpath "$1") PYTHONPATH=$here/.. PYTHONDONTWRITEBYTECODE=1
mkdir -p "$2"
folder=$(realpath "$2")

# test_with NAME "PACKAGES" CLASS...
test_with() {
  local prefix=$folder/$1 packages="python=3.12 greenlet=3.5 openai=2.29 $2"
  if ! grep -qsxF "$packages" "$prefix/complete"; then
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge $packages
    echo "$packages" >"$prefix/complete"
  fi
  "$prefix/bin/python3" "$here/frameworks_test.py" "${@:3}"
}

# conda-forge's LangChain requires an old version of the Agents SDK, so they cannot share an environment.
test_with clients "anthropic=1.4 openai-agents=0.10.5 litellm=1.82.6" OpenAi Anthropic AgentsSdk LiteLlm Example
test_with langgraph "langgraph=1.1.3 langchain-openai=1.1.11" LangGraph
