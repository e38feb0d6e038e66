#!/usr/bin/env bash
# Builds release archives, their SBOMs, Python wheels and SHA256SUMS in dist/, which it replaces on success.
#
#   deploy/release.sh [OS/ARCH | source]...
#
# The version is that of the source, or VERSION if that is set. Needs Go, git, tar, for Windows targets zip, and
# Python with hatchling: python3, or PYTHON if that is set.
set -euo pipefail
cd "$(dirname "$0")/.."

sbom_tool=github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0
supported=({linux,darwin,windows}/{amd64,arm64} source)

fail() {
	echo "release: $*" >&2
	exit 2
}

[ $# -gt 0 ] || set -- "${supported[@]}"
for target; do
	[[ " ${supported[*]} " == *" $target "* ]] || fail "unknown target $target; choose from ${supported[*]}"
	[[ $target != windows/* ]] || command -v zip >/dev/null || fail "$target needs zip, which is not installed"
done
version=${VERSION:-$(deploy/version.sh)}
[[ $version =~ ^[0-9A-Za-z.+-]+$ ]] || fail "invalid version '$version'; expected one such as v1.2.3"
python=${PYTHON:-python3}
"$python" -c 'import hatchling' 2>/dev/null ||
	fail "the wheels need Python with hatchling: run '$python -m pip install hatchling', or set PYTHON to an interpreter that has it"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/dist"
GOBIN=$work go install "$sbom_tool"

# pack_program makes the archive, the SBOM and the wheel for the target $1.
pack_program() {
	local os=${1%/*} arch=${1#*/}
	local name=simnode_${version#v}_${os}_$arch
	mkdir -p "$work/$name"
	CGO_ENABLED=0 GOOS=$os GOARCH=$arch GOAMD64=v1 GOARM64=v8.0 go build -trimpath \
		-ldflags "-s -w -X github.com/simnode/simnode/internal/base/version.release=$version" -o "$work/$name/" ./cmd/simnode
	GOOS=$os GOARCH=$arch "$work/cyclonedx-gomod" bin -json -std -version "$version" \
		-output "$work/dist/$name.cdx.json" "$work/$name"/simnode*
	"$python" deploy/platform_wheel.py "$work/$name"/simnode* "$1" "$version" "$work/dist" >/dev/null
	cp LICENSE NOTICE deploy/LICENSES.txt "$work/$name"
	sed "s/@VERSION@/${version#v}/g" deploy/archive-readme.md >"$work/$name/README.md"
	if [ "$os" = windows ]; then
		(cd "$work" && zip -qrX "dist/$name.zip" "$name")
	else
		tar -C "$work" -czf "$work/dist/$name.tar.gz" "$name"
	fi
}

# source_files lists the files that git tracks or, in an unpacked source archive, would not ignore.
source_files() {
	if [ -e .git ]; then
		git ls-files -z
	else
		git init -q --bare "$work/empty.git"
		git --git-dir="$work/empty.git" --work-tree=. ls-files -z --others --exclude-standard
	fi
}

pack_source() {
	local name=simnode_${version#v}_source
	mkdir -p "$work/$name"
	source_files | tar -cf - --null -T - | tar -C "$work/$name" -xf -
	# Go does not know the version of a module that a directory replaces, so the source must say it.
	local marked=internal/base/version/version.go
	sed "s/^var release .*/var release = \"$version\"/" $marked >"$work/$name/$marked"
	tar -C "$work" -czf "$work/dist/$name.tar.gz" "$name"
}

for target; do
	echo "building $version: $target"
	if [ "$target" = source ]; then pack_source; else pack_program "$target"; fi
done

checksum=(sha256sum)
command -v sha256sum >/dev/null || checksum=(shasum -a 256) # macOS
(cd "$work/dist" && "${checksum[@]}" simnode[_-]* >SHA256SUMS)
rm -rf dist
mv "$work/dist" dist
ls dist/*
