#!/usr/bin/env bash
# Lays out the manual of each package, with every file that it links to, in FOLDER/archive and FOLDER/debian. The build's profile
# "packages" ships these folders as they are.
#   packaging/stage-manual.sh FOLDER
set -euo pipefail
folder=${1:?usage: packaging/stage-manual.sh FOLDER}
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly FILES=(CHANGELOG.md CONTRIBUTING.md DESIGN.md LICENSE SECURITY.md docs conf/cluster.schema.json conf/server.yaml conf/server.example.yaml
  data/README.md data/flights.ndjson.gz
  packaging/compose packaging/helm packaging/image packaging/kubernetes.yaml packaging/millrace.service packaging/monitoring)

# readme SECTIONS: the README, in which the sections of this file replace those with the same heading.
readme() {
  awk '
    /^## / { heading = $0 }
    NR == FNR { own[heading] = own[heading] $0 "\n"; next }
    FNR == 1 { heading = "" }
    !(heading in own) { print; next }
    /^## / { sub(/\n+$/, "", own[heading]); print own[heading] "\n" }
  ' "$1" README.md
}

# stage PACKAGE COMMAND CONTEXT: COMMAND runs the jar there, and CONTEXT is the folder of the jar.
stage() {
  local to=$folder/$1
  rm -rf "$to"
  mkdir "$to"
  tar -cf - --exclude=target --exclude=node_modules --exclude=millrace-data --exclude=dist "${FILES[@]}" | tar -xf - -C "$to"
  readme "packaging/readme/$1.md" | sed "s|scripts/millrace|$2|g; s|target/millrace.jar|$3/millrace.jar|g" >"$to/README.md"
  sed "s|scripts/millrace|$2|g" docs/start/command-line-tour.md >"$to/docs/start/command-line-tour.md"
  sed "s|^COPY target/|COPY |; /^COPY /s|scripts/|bin/|g; /podman build/s| \.\$| $3|" packaging/Containerfile >"$to/packaging/Containerfile"
}

stage archive bin/millrace .
stage debian millrace /usr/share/millrace
