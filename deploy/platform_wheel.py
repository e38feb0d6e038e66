"""Usage: platform_wheel.py PROGRAM OS/ARCH VERSION DIR

Builds a wheel of the Python package in DIR, with PROGRAM as its command simnode, and prints the
wheel's path. PROGRAM was built for OS/ARCH without cgo. VERSION is the release's, such as v1.2.3.
Needs hatchling.
"""

import re
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.wheel import WheelBuilder
from packaging.version import InvalidVersion, Version

ROOT = Path(__file__).resolve().parent.parent

# The Linux program is static, so one wheel serves glibc and musl. Go 1.27 needs macOS 13.
PLATFORMS = {
    "linux/amd64": "manylinux2014_x86_64.manylinux_2_17_x86_64.musllinux_1_1_x86_64",
    "linux/arm64": "manylinux2014_aarch64.manylinux_2_17_aarch64.musllinux_1_1_aarch64",
    "darwin/amd64": "macosx_13_0_x86_64",
    "darwin/arm64": "macosx_13_0_arm64",
    "windows/amd64": "win_amd64",
    "windows/arm64": "win_arm64",
}


def python_version(release: str, untagged: str) -> str:
    """Return the version of a release as PEP 440 spells it.

    The longest start of `release` that is a version stays, and the rest becomes a local label:
    v1.2.3-rc.1-4-g20e847e is 1.2.3rc1+4.g20e847e. A bare commit is a label of `untagged`.
    """
    public, rest = untagged, release
    # The number of commits that git describe adds to a tag would pass for a post-release.
    tag = re.sub(r"(-\d+-g[0-9a-f]+)?(-dirty)?$", "", release)
    if re.match(r"v\d|\d+\.\d", tag):
        for boundary in re.finditer(r"[-+]|$", tag):
            try:
                version = Version(tag[: boundary.start()])
            except InvalidVersion:
                break
            if version.local is None:
                public, rest = str(version), release[boundary.start() :]
    label = ".".join(re.findall(r"[0-9A-Za-z]+", rest))
    return str(Version(f"{public}+{label}" if label else public))


def copy_package(directory: Path, release: str) -> None:
    """Copy the package's source to `directory`, with the release's version and licences."""
    shutil.copytree(ROOT / "python" / "src", directory / "src")
    for name in "pyproject.toml", "README.md", "LICENSE", ".gitignore":
        shutil.copy(ROOT / "python" / name, directory)
    shutil.copy(ROOT / "deploy" / "LICENSES.txt", directory)
    module = directory / "src" / "simnode" / "__init__.py"
    text = re.sub(
        r'(?m)^__version__ = "(.*)"$',
        lambda own: f'__version__ = "{python_version(release, own[1])}"',
        module.read_text(encoding="utf-8"),
    )
    module.write_text(text, encoding="utf-8")


def build(program: Path, target: str, release: str, out: Path) -> str:
    """Build the wheel in `out`, and return its path."""
    name = "simnode.exe" if target.startswith("windows/") else "simnode"
    with tempfile.TemporaryDirectory() as work:
        package, command = Path(work, "package"), Path(work, name)
        copy_package(package, release)
        shutil.copyfile(program, command)
        command.chmod(0o755)

        class PlatformWheel(WheelBuilder):
            def get_default_build_data(self) -> dict[str, Any]:
                return super().get_default_build_data() | {
                    "tag": f"py3-none-{PLATFORMS[target]}",
                    "pure_python": False,
                    "shared_scripts": {str(command): name},
                }

        (wheel,) = PlatformWheel(str(package)).build(directory=str(out), versions=["standard"])
    return wheel


def main(arguments: list[str]) -> None:
    if len(arguments) != 4:
        sys.exit(__doc__)
    program, target, release, out = arguments
    if target not in PLATFORMS:
        sys.exit(f"platform_wheel: unknown target {target}; choose from {' '.join(PLATFORMS)}")
    if not Path(program).is_file():
        sys.exit(f"platform_wheel: there is no program {program}; build it first")
    print(build(Path(program), target, release, Path(out).absolute()))


if __name__ == "__main__":
    main(sys.argv[1:])
