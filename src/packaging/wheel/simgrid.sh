#!/usr/bin/env bash
# simgrid.sh FOLDER [JOBS]: builds the installed version of SimGrid from its source package, without ns-3, SMPI, Fortran and
# the bindings. The source stays in FOLDER/source and the library in FOLDER/build/lib, so a second call costs nothing.
# It needs no root, and does not change apt's configuration.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
mkdir -p "$1" && cd "$1"
version=$(dpkg-query -W -f='${source:Version}' libsimgrid-dev)

no_source() {
  printf '%s\n' "cannot get the source package simgrid $version: $1" \
    "No wheel was built. \`make wheel SIMGRID=system\` bundles the installed SimGrid instead, with ns-3, which is under the GPL." >&2
  exit 1
}

# From the repository that offers the binary package.
fetch_source() {
  local address component apt
  read -r address component < <(apt-cache madison libsimgrid-dev | awk '$NF == "Packages" { print $5, $6 }') ||
    no_source "apt knows no repository with libsimgrid-dev; run \`apt-get update\`"
  rm -rf apt source build version && mkdir -p apt/{lists/partial,parts,cache}
  echo "deb-src $address ${component%/*} ${component##*/}" >apt/sources.list
  apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o "Dir::Etc::SourceParts=$PWD/apt/parts"
       -o "Dir::State::Lists=$PWD/apt/lists" -o "Dir::Cache=$PWD/apt/cache")
  { "${apt[@]}" update && (cd apt && "${apt[@]}" source --download-only "simgrid=$version") &&
    dpkg-source --no-copy -x apt/*.dsc source; } >source.log 2>&1 || no_source "$(tail -n 3 source.log)"
  rm -rf apt
  echo "$version" >version
}

[ "$(cat version 2>/dev/null)" = "$version" ] || fetch_source
[ -e build/lib/libsimgrid.so ] || echo "building SimGrid $version without ns-3, once: about 6 CPU minutes"
{ cmake -S source -B build -G Ninja -DCMAKE_PROJECT_simgrid_INCLUDE="$here/simgrid_options.cmake" -DCMAKE_SKIP_RPATH=ON \
    -Dminimal-bindings=ON -Denable_{ns3,smpi,fortran,msg,java,python,lto,documentation,model-checking}=OFF &&
  cmake --build build --target simgrid -j "${2:-1}"; } >build.log 2>&1 || { tail -n 30 build.log; exit 1; }
