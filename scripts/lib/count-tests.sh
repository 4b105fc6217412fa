#!/usr/bin/env bash
# count-tests.sh FOLDER...: names each test that failed or was skipped in the XML reports of Surefire and Failsafe, with the
# first lines of its reason and the command that runs a failed one alone. Then it prints "N passed, N failed, N skipped".
# Exits with 1 if a test failed, or if none passed.
set -euo pipefail

# read_reports FILE...: each test that did not pass, then a line with the numbers of tests, failures and errors, and skipped ones.
read_reports() {
  awk -v quote="'" '
    # The attribute of the element in this text; "" without it.
    function value(text, name) {
      if (!match(text, "[ \n]" name "=\"[^\"]*")) return ""
      return substr(text, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    # At most 20 lines of a reason: what a broker printed may be part of it.
    function reason(text, lines, count, i, cut) {
      count = split(text, lines, "&#10;")
      cut = lines[1]
      for (i = 2; i <= count && i <= 20; i++) cut = cut "\n    " lines[i]
      return cut
    }
    function unescaped(text) {
      gsub(/&quot;/, "\"", text)
      gsub(/&apos;/, quote, text)
      gsub(/&lt;/, "<", text)
      gsub(/&gt;/, ">", text)
      gsub(/&#9;/, "\t", text)
      gsub(/&#13;/, "", text)
      gsub(/&amp;/, "\\&", text)
      return text
    }
    # A report adds parameters to the name of a method, and names none if the class as a whole has failed.
    function selector() {
      return class (match(name, /^should[A-Za-z0-9_]*/) ? "#" substr(name, 1, RLENGTH) : "")
    }
    # The root element of a report may be on several lines.
    /<testsuite / { root = "" ; open = 1 }
    open {
      root = root "\n" $0
      if (!/>/) next
      open = 0
      tests += value(root, "tests")
      failed += value(root, "failures") + value(root, "errors")
      skipped += value(root, "skipped")
    }
    /<testcase / { class = value($0, "classname"); name = value($0, "name") }
    match($0, /<(failure|error|skipped)[ >\/]/) {
      kind = substr($0, RSTART + 1, RLENGTH - 2)
      why = value($0, "message") == "" ? value($0, "type") : value($0, "message")
      # The reason of an assumption is only in its stack trace.
      if (kind == "skipped" && match($0, /CDATA.*Assumption failed: /)) why = substr($0, RSTART + RLENGTH)
      print unescaped(kind ": " class "." name ": " reason(why))
      if (kind != "skipped") print "    run it alone: ./mvnw test -Dtest=" quote selector() quote
    }
    END { print tests + 0, failed + 0, skipped + 0 }' "$@"
}

shopt -s nullglob
reports=()
for folder in "$@"; do reports+=("$folder"/TEST-*.xml); done
result=$(read_reports ${reports[@]+"${reports[@]}"} </dev/null)
sed '$d' <<<"$result"
read -r tests failed skipped <<<"${result##*$'\n'}"

passed=$((tests - failed - skipped))
echo "$passed passed, $failed failed, $skipped skipped"
if [[ $passed -eq 0 ]]; then
  echo 'count-tests.sh: no test passed: nothing was checked' >&2
  exit 1
fi
[[ $failed -eq 0 ]]
