"""Tests of platform_wheel.py with a stand-in for the program. .ci/python runs them."""

import zipfile
from pathlib import Path

import pytest
from packaging import tags
from packaging.utils import parse_wheel_filename
from platform_wheel import build, main, python_version


@pytest.mark.parametrize(
    ("release", "version"),
    [
        ("v1.2.3", "1.2.3"),
        ("1.2.3", "1.2.3"),
        ("v2", "2"),
        ("v1.2.3-rc.1", "1.2.3rc1"),
        ("v1.2.3-dirty", "1.2.3+dirty"),
        ("v1.2.3-4-g20e847e", "1.2.3+4.g20e847e"),
        ("v1.2.3-rc.1-4-g20e847e-dirty", "1.2.3rc1+4.g20e847e.dirty"),
        ("v1.2.3+lab-2", "1.2.3+lab.2"),
        ("v1.2.3-nightly", "1.2.3+nightly"),
        ("20e847e", "0.1.0+20e847e"),
        ("2084712", "0.1.0+2084712"),
        ("20847b1-dirty", "0.1.0+20847b1.dirty"),
    ],
)
def test_every_release_has_a_version_for_python(release: str, version: str) -> None:
    assert python_version(release, "0.1.0") == version


@pytest.mark.parametrize(
    ("target", "command", "platforms"),
    [
        ("linux/amd64", "simnode", ["manylinux_2_17_x86_64", "musllinux_1_1_x86_64"]),
        ("linux/arm64", "simnode", ["manylinux_2_17_aarch64", "musllinux_1_1_aarch64"]),
        ("darwin/amd64", "simnode", [next(tags.mac_platforms((13, 0), "x86_64"))]),
        ("darwin/arm64", "simnode", [next(tags.mac_platforms((13, 0), "arm64"))]),
        ("windows/amd64", "simnode.exe", ["win_amd64"]),
        ("windows/arm64", "simnode.exe", ["win_arm64"]),
    ],
)
def test_a_wheel_holds_the_program_its_version_and_its_licences(
    tmp_path: Path, target: str, command: str, platforms: list[str]
) -> None:
    program = tmp_path / "built"
    program.write_bytes(b"\0program\n")
    path = Path(build(program, target, "v1.2.3", tmp_path / "dist"))
    _, version, _, named = parse_wheel_filename(path.name)
    assert str(version) == "1.2.3"
    assert named >= {tags.Tag("py3", "none", platform) for platform in platforms}
    with zipfile.ZipFile(path) as wheel:
        script = wheel.getinfo(f"simnode-1.2.3.data/scripts/{command}")
        assert wheel.read(script) == program.read_bytes()
        assert script.external_attr >> 16 == 0o100755
        assert b'__version__ = "1.2.3"' in wheel.read("simnode/__init__.py")
        assert wheel.read("simnode-1.2.3.dist-info/licenses/LICENSE")
        licences = wheel.read("simnode-1.2.3.dist-info/licenses/LICENSES.txt")
        assert licences == Path(__file__).with_name("LICENSES.txt").read_bytes()


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ([], "Usage"),
        ([__file__, "plan9/386", "v1", "dist"], "unknown target plan9/386; choose from linux"),
        (["gone", "linux/amd64", "v1", "dist"], "there is no program gone"),
    ],
)
def test_bad_arguments_are_explained(arguments: list[str], message: str) -> None:
    with pytest.raises(SystemExit, match=message):
        main(arguments)
