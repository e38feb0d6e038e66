"""Tests of release.sh with a stand-in for go. .ci/python runs them."""

import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from platform_wheel import ROOT

GO = """#!/bin/sh
if [ "$1" = install ]; then
    echo '#!/bin/sh' >"$GOBIN/cyclonedx-gomod"
    chmod +x "$GOBIN/cyclonedx-gomod"
else
    while [ "$1" != -o ]; do shift; done
    echo program >"$2/simnode"
fi
"""


def small_source(tree: Path) -> None:
    """Copy what a release needs to `tree`, as version 7.8.9, beside a user's private key."""
    for name in "deploy", "python":
        shutil.copytree(ROOT / name, tree / name)
    for name in "LICENSE", "NOTICE", "go.mod", ".gitignore":
        shutil.copy(ROOT / name, tree)
    version = "internal/base/version/version.go"
    text = re.sub(r'Number = ".*"', 'Number = "7.8.9"', (ROOT / version).read_text("utf-8"))
    for name, content in {version: text, "certs/ca.key": "private"}.items():
        (tree / name).parent.mkdir(parents=True)
        (tree / name).write_text(content, "utf-8")


def files_of(archive: Path) -> dict[str, bytes]:
    directory = archive.name.removesuffix(".tar.gz") + "/"
    with tarfile.open(archive) as tar:
        return {
            member.name.removeprefix(directory): file.read()
            for member in tar
            if (file := tar.extractfile(member))
        }


@pytest.mark.parametrize("is_clone", [True, False])
def test_a_release_is_complete(tmp_path: Path, is_clone: bool) -> None:
    tree = tmp_path / "a checkout"
    small_source(tree)
    if is_clone:
        subprocess.run("git init -q && git add .", shell=True, cwd=tree, check=True)
        (tree / "untracked.txt").touch()
    (tmp_path / "go").write_text(GO)
    (tmp_path / "go").chmod(0o755)
    variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "PYTHON": sys.executable}
    subprocess.run([tree / "deploy/release.sh", "linux/amd64", "source"], env=variables, check=True)

    dist = tree / "dist"
    program = files_of(dist / "simnode_7.8.9_linux_amd64.tar.gz")
    assert program.keys() == {"simnode", "README.md", "LICENSE", "NOTICE", "LICENSES.txt"}
    assert program["LICENSES.txt"] == (ROOT / "deploy/LICENSES.txt").read_bytes()
    assert b"simnode docs" in program["README.md"]
    assert b"simnode_7.8.9_source.tar.gz" in program["README.md"]
    assert b"](" not in program["README.md"], "the archive has no page to link to"
    source = files_of(dist / "simnode_7.8.9_source.tar.gz")
    assert "go.mod" in source
    assert b'\nvar release = "v7.8.9"\n' in source["internal/base/version/version.go"]
    assert not source.keys() & {"certs/ca.key", "untracked.txt"}
    assert (dist / "SHA256SUMS").read_text().count("7.8.9") == 3


def test_the_workflow_takes_the_latest_patch_of_the_modules_go() -> None:
    (series,) = re.findall(r"(?m)^go (\d+\.\d+)", (ROOT / "go.mod").read_text())
    workflow = (ROOT / ".github/workflows/ci.yml").read_text()
    patched = re.findall(rf"go-version: {series}\.x\s+check-latest: true", workflow)
    assert len(patched) == workflow.count("actions/setup-go") > 0
