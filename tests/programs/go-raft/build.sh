#!/bin/sh
# Builds the Raft of 2025 behind the MIT 6.5840 adapter by hand, in a temporary copy of the adapter.
# Usage: build.sh OUTPUT [BUG or VARIANT...]
set -eu

output=${1:?Usage: build.sh OUTPUT [BUG or VARIANT...]}
shift
case $output in /*) ;; *) output=$PWD/$output ;; esac
module=$(mktemp -d)
trap 'rm -rf "$module"' EXIT
export CGO_ENABLED=0

cd "$(dirname "$0")"
cp -R ../../../app/adapters/mit-6.5840/. "$module"
# The names are not quoted, so that an empty one is dropped.
GOOS='' GOARCH='' go run ./course "$module" $*
cd "$module"
rm -r raft1
mv src/raft1 src/host .
go build -trimpath -buildvcs=false -o "$output"
