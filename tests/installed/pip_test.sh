#!/usr/bin/env bash
# pip_test.sh REQUIREMENT WHEEL: pip builds a working program from the source, and the wheel needs no newer libraries than
# RHEL 9 has. The libstdc++ of GCC 11 comes from conda-forge.
set -euo pipefail
wheel=$(realpath "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
unset CONCLAVE PYTHONPATH

echo "== the symbol versions of each file in the wheel"
[[ $wheel == *manylinux_2_34_* ]] || { echo "found $wheel, expected the tag manylinux_2_34"; exit 1; }
/usr/bin/python3 -m wheel unpack "$wheel" >/dev/null
prefix=$(echo "$scratch"/conclave-*/conclave/_prefix)
for file in "$prefix"/bin/conclave "$prefix"/lib/*; do
  needed=$(objdump -p "$file" | sed -n '/Version References/,$p')
  for newest in GLIBC_2.34 GLIBCXX_3.4.29 CXXABI_1.3.13 GCC_7.0.0 ZLIB_1.2.9; do
    found=$(grep -oE "\b${newest%_*}_\S+" <<<"$newest $needed" | sort -V | tail -n 1)
    [ "$found" = "$newest" ] || { echo "${file##*/} needs $found, expected at most $newest"; exit 1; }
  done
done

echo "== the wheel with the libstdc++ of GCC 11"
micromamba create --yes --quiet --prefix "$scratch/gcc_11" --override-channels --channel conda-forge --no-deps libstdcxx-ng=11 >/dev/null
chmod +x "$prefix/bin/conclave"
older=(env "LD_LIBRARY_PATH=$scratch/gcc_11/lib")
"${older[@]}" ldd "$prefix/bin/conclave" | grep -F "$scratch/gcc_11/lib/libstdc++"
"${older[@]}" "$prefix/bin/conclave" test scenarios/pipeline | tail -n 1
"${older[@]}" "$prefix/bin/conclave" run scenarios/consensus/pbft_4.yaml --trace --set network.model=flow | tail -n 1

echo "== pip install $1"
/usr/bin/python3 -m venv --system-site-packages venv
PATH=/usr/bin:/bin venv/bin/pip install --quiet --no-index --no-deps --no-build-isolation "$1"
venv/bin/conclave test scenarios/pipeline | tail -n 1
venv/bin/conclave run docs/examples/four_families.yaml --no-trace --quiet
venv/bin/python -c 'import conclave; conclave.run("scenarios/python/attestations.yaml").assert_passed()'
