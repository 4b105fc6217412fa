# shellcheck shell=bash
# The options of Maven and of the tests' JVMs in check.sh and hunt.sh. To be sourced.

# No test may ask the machine for AWS credentials.
export AWS_EC2_METADATA_DISABLED=true

# Maven and the tests end before the second compiler has paid for itself: without it they take half of the CPU time.
brief=-XX:TieredStopAtLevel=1
# Large pages spare a JVM most of its page faults, which are costly in a virtual machine.
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then brief+=' -XX:+UseTransparentHugePages'; fi
# The verification of each class costs these JVMs seconds, and Java warns without it. The jar's own processes keep it.
testing="$brief -XX:+UnlockDiagnosticVMOptions -XX:-PrintWarnings -XX:-BytecodeVerificationRemote"
# The default collector costs the compilers more CPU time. Java refuses two collectors, so the user's choice stands.
collector=-XX:+UseSerialGC
[[ ${MAVEN_OPTS:-}${JAVA_TOOL_OPTIONS:-} != *+Use*GC* ]] || collector=
export MAVEN_OPTS="$testing $collector -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=192m -XX:InitialRAMPercentage=6 ${MAVEN_OPTS:-}"

maven() {
  # shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words.
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} "$@"
}
