#!/usr/bin/env bash
# Sets the version in every file that names it: the build, the packages, the chart and the manual's examples. It commits nothing.
#
#   scripts/set-version.sh VERSION   such as 1.2.0 or 1.3.0-SNAPSHOT
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
if [[ $# -ne 1 || ! $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]]; then
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' scripts/set-version.sh
  exit 2
fi
export VERSION=$1

# set_after PREFIX PATHSPEC...: replaces each version that follows this regular expression.
set_after() {
  # shellcheck disable=SC2016  # For Perl.
  git grep -Ilz '' -- "${@:2}" | PREFIX=$1 xargs -0 perl -0777 -ne '
    next unless s/$ENV{PREFIX}\K\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?/$ENV{VERSION}/gm;
    open(my $file, ">", $ARGV) or die "$ARGV: $!";
    print $file $_;
    close $file or die "$ARGV: $!";
    print "$ARGV\n"'
}

set_after '<artifactId>millrace[a-z-]*</artifactId>\s*<version>' pom.xml docs
set_after '^  "version": "' package.json src/main/resources/io/millrace/javascript/package.json
set_after '^(version|appVersion): ' packaging/helm/millrace/Chart.yaml
set_after '\bmillrace:' packaging/kubernetes.yaml docs/build/testing.md
# A released section keeps its heading.
set_after '^## (?=\S+-SNAPSHOT$)' CHANGELOG.md
