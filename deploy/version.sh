#!/usr/bin/env bash
# Prints the version of this source as its tag, such as v1.2.3.
set -euo pipefail
sed -n 's/^const Number = "\(.*\)".*/v\1/p' "$(dirname "$0")/../internal/base/version/version.go" | grep .
