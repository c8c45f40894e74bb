"""Adds the binary, its shared libraries and the shipped files to the Python package, and writes the wheel to BUILD."""

import argparse
import pathlib
import re
import shutil
import sys
import tempfile

from shared_libraries import copy_licence, libraries_to_bundle, output_of, package_of, platform_tag, source_of

PROJECT = pathlib.Path(__file__).resolve().parents[3]
PREFIX = "conclave/_prefix"  # conclave/_program.py finds the binary there
SIMGRID_CHANGES = "built by src/packaging/wheel/simgrid.sh of Conclave, without ns-3"


def unpack(wheel: pathlib.Path, scratch: pathlib.Path) -> pathlib.Path:
    output_of(sys.executable, "-m", "wheel", "unpack", "-d", scratch / "unpacked", wheel)
    return next((scratch / "unpacked").iterdir())


def unpack_python_package(scratch: pathlib.Path) -> pathlib.Path:
    """The package without the binary. It is built in a copy, because setuptools writes into the source tree."""
    source = scratch / "source"
    for name in ("src/python/conclave", "src/packaging/wheel"):
        shutil.copytree(PROJECT / name, source / name)
    (source / "analysis").mkdir()
    for name in ("pyproject.toml", "README.md", "LICENSE", "analysis/conclave_results.py"):
        shutil.copy(PROJECT / name, source / name)

    # CONCLAVE tells the backend that the binary comes from elsewhere.
    output_of("env", "CONCLAVE=conclave", sys.executable, "-m", "pip", "wheel", "--no-index", "--no-deps", "--no-build-isolation",
              "-w", scratch, source)
    return unpack(next(scratch.glob("*.whl")), scratch)


def install_program(build: pathlib.Path, scratch: pathlib.Path, prefix: pathlib.Path) -> pathlib.Path:
    installed = scratch / "installed"
    output_of("cmake", "--install", build, "--component", "conclave", "--strip", "--prefix", installed, DESTDIR="")
    (installed / "share/doc/conclave/scenarios").unlink()  # a wheel cannot hold a symbolic link
    for folder in ("bin", "share/conclave", "share/doc"):
        shutil.copytree(installed / folder, prefix / folder, ignore=shutil.ignore_patterns("__pycache__"))  # pip compiles
    return prefix / "bin/conclave"


def bundle_libraries(program: pathlib.Path, simgrid: pathlib.Path | None, licences: pathlib.Path) -> list[pathlib.Path]:
    folder = program.parents[1] / "lib"
    folder.mkdir()
    if simgrid:  # the binary names them only to shorten the loader's search (src/packaging/cmake/load_order.cmake)
        for name in output_of("patchelf", "--print-needed", program).split():
            if name.startswith("libns3"):
                output_of("patchelf", "--remove-needed", name, program)

    lines = ["Libraries in conclave/_prefix/lib: name, source package of the distribution, licence"]
    for name, path in sorted(libraries_to_bundle(program, simgrid and simgrid / "build/lib").items()):
        shutil.copyfile(path, folder / name)
        output_of("strip", "--strip-unneeded", folder / name)
        is_rebuilt = simgrid is not None and path.is_relative_to(simgrid)
        if simgrid and name.startswith("libsimgrid") and not is_rebuilt:
            raise SystemExit(f"{simgrid}/build/lib has no {name}, which the binary needs")
        package = "libsimgrid-dev" if is_rebuilt else package_of(path)
        source = f"{source_of(package)} ({SIMGRID_CHANGES})" if is_rebuilt else source_of(package)
        lines.append(f"{name}, {source}, {copy_licence(package, licences)}")
    (licences / "libraries.txt").write_text("\n".join([*lines, ""]))

    # Unlike RUNPATH, RPATH also holds for the libraries' own dependencies, and comes before a cluster's LD_LIBRARY_PATH.
    output_of("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib", program)
    if outside := [name for name, path in libraries_to_bundle(program).items() if path.resolve().parent != folder]:
        raise SystemExit(f"the binary would load {', '.join(outside)} from outside the wheel")
    return sorted(folder.iterdir())


def pack_as_binary(root: pathlib.Path, tag: str) -> pathlib.Path:
    metadata, = root.glob("*.dist-info")
    described = (metadata / "WHEEL").read_text().replace("Root-Is-Purelib: true", "Root-Is-Purelib: false")
    (metadata / "WHEEL").write_text(re.sub(r"(?m)^Tag: .*$", f"Tag: py3-none-{tag}", described))
    # Not in pyproject.toml: without the binary, this command would hide the one on the PATH.
    (metadata / "entry_points.txt").write_text("[console_scripts]\nconclave = conclave._program:main\n")

    output_of(sys.executable, "-m", "wheel", "pack", "-d", root.parent, root)
    return next(root.parent.glob("*.whl"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", metavar="BUILD", type=pathlib.Path, help="a build folder with the target conclave_installable")
    parser.add_argument("--simgrid", type=pathlib.Path, help="the folder of simgrid.sh (default: use the system's SimGrid)")
    arguments = parser.parse_args()

    with tempfile.TemporaryDirectory(prefix="conclave-wheel-") as name:
        scratch = pathlib.Path(name).resolve()
        root = unpack_python_package(scratch)
        metadata, = root.glob("*.dist-info")
        licences = metadata / "licenses"
        licences.mkdir(exist_ok=True)
        for notice in ("LICENSE", "THIRD_PARTY_NOTICES.md"):
            shutil.copy(PROJECT / notice, licences)

        program = install_program(arguments.build, scratch, root / PREFIX)
        libraries = bundle_libraries(program, arguments.simgrid and arguments.simgrid.resolve(), licences)
        packed = pack_as_binary(root, platform_tag([program, *libraries]))

        for earlier in arguments.build.glob("conclave-*.whl"):
            earlier.unlink()
        print(shutil.move(packed, arguments.build))

    if any(library.name.startswith("libns3") for library in libraries):
        print("note: this wheel contains ns-3, which is under the GPL; `make wheel` without SIMGRID=system leaves it out")


if __name__ == "__main__":
    main()
