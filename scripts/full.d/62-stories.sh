#!/usr/bin/env bash
# Runs StoriesIT with new seeds, for the Java and the JavaScript client. A failure names its seed, and prints its steps.
#
# Environment: STORIES_SEED (the time in seconds), the first seed; STORIES (2000), how many for each client.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

read -ra flags <<<"${MAVEN_FLAGS:-}"
first=${STORIES_SEED:-$(date +%s)}
echo "stories: from seed $first"
# The limits are only there to end a JVM that hangs.
mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest=StoriesIT -Dmillrace.stories.table.every=16 -Dmillrace.stories.moves=true -Dmillrace.stories.seed="$first" \
  -Dmillrace.stories.count="${STORIES:-2000}" -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
