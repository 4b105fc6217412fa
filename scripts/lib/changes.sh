# shellcheck shell=bash
# The files that have changed since the last release, whose own files have passed the formatter and the linters. To be sourced.

readonly LAST_RELEASE=e8959d4

# checks_all_files: whether the released files must be checked too: on request, without history, or because a tool or its options have changed.
checks_all_files() {
  [[ ${CHECK_ALL_FILES:-no} != yes && -e .git ]] && git cat-file -e "$LAST_RELEASE^{commit}" 2>/dev/null || return 0
  [[ -n $(changed_files -G'<(errorprone|nullaway|spotless|google-java-format)[.]version>|-Xplugin|<googleJavaFormat' -- pom.xml) ]]
}

# changed_files [GIT-DIFF-ARGUMENT...]: those that git tracks, committed or not.
changed_files() { git -c core.quotePath=false diff --name-only --no-renames --diff-filter=d "$LAST_RELEASE" "$@"; }

# unreleased_files: the changed files, and those that git does not track yet.
unreleased_files() { changed_files && git -c core.quotePath=false ls-files --others --exclude-standard; }
