"""The shared libraries that a wheel must contain, their licences, and the platform on which the result runs."""

import os
import pathlib
import platform
import re
import shutil
import subprocess

# The manylinux policy expects these from the system. A bundled libstdc++ would also hide a newer one from extension modules.
FROM_THE_SYSTEM = re.compile(r"ld-linux.*|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|z)\.so\.\d+")
# Every distribution with this version of glibc or a later one has this version of libstdc++'s symbols.
GLIBC_MINOR_WITH_GLIBCXX = {29: 34, 30: 35}
COMMON_LICENCES = pathlib.Path("/usr/share/common-licenses")


def output_of(*command: str | pathlib.Path, **environment: str) -> str:
    inherited = {name: value for name, value in os.environ.items() if name not in ("LD_LIBRARY_PATH", "LD_PRELOAD")}
    done = subprocess.run(command, env={**inherited, "LC_ALL": "C", **environment}, capture_output=True, text=True)
    if done.returncode != 0:
        raise SystemExit(f"`{' '.join(map(str, command))}` has failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def libraries_to_bundle(program: pathlib.Path, first_folder: pathlib.Path | None = None) -> dict[str, pathlib.Path]:
    """Returns the libraries by the names under which they are loaded. Ends the process if a library or a symbol is missing."""
    listing = output_of("ldd", "-r", program, LD_LIBRARY_PATH=str(first_folder or ""))
    if "not found" in listing or "undefined symbol" in listing:
        raise SystemExit(f"{program} cannot be loaded:\n{listing}")
    return {name: pathlib.Path(path) for name, path in re.findall(r"^\s*(\S+) => (.+) \(0x", listing, re.MULTILINE)
            if not FROM_THE_SYSTEM.fullmatch(pathlib.Path(name).name)}


def package_of(library: pathlib.Path) -> str:
    """The Debian package, with its architecture. dpkg may know /usr/lib as /lib."""
    real = library.resolve()
    return output_of("dpkg-query", "-S", f"*/{real.parent.name}/{real.name}").partition(": ")[0]


def source_of(package: str) -> str:
    return output_of("dpkg-query", "-W", "-f=${source:Package} ${source:Version}", package)


def copy_licence(package: str, folder: pathlib.Path) -> str:
    """Copies the package's copyright file and the licence texts to which it refers. Returns the name of the copy."""
    name = package.partition(":")[0]
    text = pathlib.Path("/usr/share/doc", name, "copyright").read_bytes()
    (folder / f"{name}.copyright").write_bytes(text)
    for common in COMMON_LICENCES.iterdir():
        if re.search(re.escape(bytes(common)) + rb"(?![-.]?\w)", text):
            shutil.copyfile(common, folder / common.name)
    return f"{name}.copyright"


def platform_tag(files: list[pathlib.Path]) -> str:
    """The oldest manylinux that has all symbol versions which the files need, or else the one of this system."""
    needed = "".join(output_of("objdump", "-p", file).partition("Version References:")[2] for file in files)
    own_minor = int(platform.libc_ver()[1].split(".")[1])
    glibcxx = max(map(int, re.findall(r"GLIBCXX_3\.4\.(\d+)", needed)))
    minors = [*map(int, re.findall(r"GLIBC_2\.(\d+)", needed)), GLIBC_MINOR_WITH_GLIBCXX.get(glibcxx, own_minor)]
    if re.search(r"GLIBC_[A-Z]", needed):  # a feature of the loader, without a version
        minors.append(own_minor)
    return f"manylinux_2_{max(minors)}_{platform.machine()}"
