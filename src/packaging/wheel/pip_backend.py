"""The build backend of pyproject.toml. It adds the binary to the package if none is installed and this system can build it."""

import importlib
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from typing import Any

SETUPTOOLS = importlib.import_module("setuptools.build_meta")


def __getattr__(hook: str) -> Any:
    return getattr(SETUPTOOLS, hook)


def has_installed_program() -> bool:
    """Only a binary counts. A script can lead to the binary of an earlier wheel, which pip is about to remove."""
    if os.environ.get("CONCLAVE"):
        return True
    if not (found := shutil.which("conclave")):
        return False
    with open(found, "rb") as program:
        return program.read(4) == b"\x7fELF"


def has_bundled_program() -> bool:
    """Whether a wheel that is installed for this interpreter contains the binary.

    An installer that builds in a virtual environment of its own does not tell the backend where it will install the package.
    """
    folders = [sysconfig.get_path("platlib")]
    if sys.prefix == sys.base_prefix:
        folders.append(sysconfig.get_path("platlib", "posix_user"))
    return any(pathlib.Path(folder, "conclave/_prefix/bin/conclave").exists() for folder in folders)


def refuse_to_remove_program(reason: str, advice: str) -> None:
    """pip replaces an installed wheel, so a package without the binary would leave the user with none."""
    if has_bundled_program() and not has_installed_program():
        sys.exit(f"conclave: {reason}, so this package would remove the installed one. {advice}, or set CONCLAVE to the path of "
                 "another binary.")


def configured_build() -> pathlib.Path | None:
    """The build folder of the checkout, or a new one. None if a tool, a library or the C++ source is missing."""
    if not (shutil.which("cmake") and os.path.exists("CMakeLists.txt")):
        return None
    if os.path.exists("build/CMakeCache.txt"):
        return pathlib.Path("build")
    options = ["-DBUILD_TESTING=OFF", "-DCMAKE_INSTALL_RPATH_USE_LINK_PATH=ON", *(["-GNinja"] if shutil.which("ninja") else [])]
    return None if subprocess.run(["cmake", "-S", ".", "-B", "build-pip", *options]).returncode else pathlib.Path("build-pip")


def build_wheel(wheel_directory: str, config_settings: Any = None, metadata_directory: str | None = None) -> str:
    package = pathlib.Path(wheel_directory, SETUPTOOLS.build_wheel(wheel_directory, config_settings, metadata_directory))
    if has_installed_program() or not (build := configured_build()):
        refuse_to_remove_program("no binary can be built here", "Install a wheel or the build tools (`make packages`)")
        print("conclave: the package gets no binary, because one is installed or none can be built here", file=sys.stderr)
        return package.name

    import build_wheel as steps  # a source distribution has neither this module nor the C++ source

    # Only Ninja limits the compilers by the free memory, so other generators build serially.
    subprocess.run(["cmake", "--build", build, "--target", "conclave_installable"], check=True)
    with tempfile.TemporaryDirectory(prefix="conclave-wheel-") as name:
        scratch = pathlib.Path(name).resolve()
        root = steps.unpack(package, scratch)
        steps.install_program(build, scratch, root / steps.PREFIX)
        package.unlink()
        # The wheel is for this system, so it uses the system's libraries instead of bundling them.
        return pathlib.Path(shutil.copy(steps.pack_as_binary(root, f"linux_{platform.machine()}"), wheel_directory)).name


def build_editable(wheel_directory: str, config_settings: Any = None, metadata_directory: str | None = None) -> str:
    refuse_to_remove_program("an editable install has no binary", "Install without -e")
    return str(SETUPTOOLS.build_editable(wheel_directory, config_settings, metadata_directory))


def build_sdist(sdist_directory: str, config_settings: Any = None) -> str:
    """A source distribution must contain its backend."""
    manifest = pathlib.Path("MANIFEST.in")
    with manifest.open("x") as file:
        file.write("include src/packaging/wheel/pip_backend.py\n")
    try:
        return str(SETUPTOOLS.build_sdist(sdist_directory, config_settings))
    finally:
        manifest.unlink()
