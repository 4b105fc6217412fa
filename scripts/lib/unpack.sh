# shellcheck shell=bash
# Debian's packages of servers, unpacked and not installed: an installation would start their services, and some exclude each other.

# unpack_packages FOLDER PACKAGE...: unpacks these packages, and those of their libraries that this system lacks.
unpack_packages() {
  local folder=$1 file libraries
  shift
  mkdir -p "$folder/debs"
  apt-cache show "$1" >/dev/null 2>&1 || apt-get update -qq
  mapfile -t libraries < <(apt-get install --simulate --no-install-recommends "$@" | awk '$1 == "Inst" && $2 ~ /^lib/ && $2 !~ /^libjs-/ { print $2 }')
  (cd "$folder/debs" && apt-get download -qq -o APT::Sandbox::User=root "$@" "${libraries[@]}")
  for file in "$folder"/debs/*.deb; do dpkg --extract "$file" "$folder"; done
}

# libraries_in FOLDER: the value of LD_LIBRARY_PATH for programs that were unpacked there.
libraries_in() {
  find "$1" -name 'lib*.so*' -printf '%h\n' | sort -u | paste -sd :
}
