# shellcheck shell=bash
# What .ci/run and .ci/nightly share. Both need Debian 12, Node 26 and root, and read this file in the root of the clone.

# Skipped tests are judged by their titles, which `npm test` prints only on request.
export TAA_TEST_LIST_SKIPS=1
export DEBIAN_FRONTEND=noninteractive

work=$(mktemp -d) && chmod 0755 "$work" || exit 1
trap 'rm -rf "$work"' EXIT

# Hides whatever else this machine has: the path holds Node, npm and the programs of Debian's essential packages.
bare() { # COMMAND…
  local path
  path=$(mktemp -d -p "$work") && chmod 0755 "$path" || return 1
  dpkg-query -Wf '${Essential} ${Package}\n' | sed -n 's/^yes //p' | xargs dpkg -L | grep -E '^(/usr)?/s?bin/[^/]+$' |
    xargs ln -sf -t "$path"
  ln -s "$(node -p process.execPath)" "$path/node" && ln -s "$(command -v npm)" "$(command -v npx)" "$path" && PATH=$path "$@"
}

update_package_lists() { [[ -e $work/updated ]] || { apt-get update -qq && touch "$work/updated"; }; }

install_packages() { # PACKAGE…
  local package missing=()
  for package; do dpkg -s "$package" >/dev/null 2>&1 || missing+=("$package"); done
  ((${#missing[@]} == 0)) ||
    { update_package_lists && apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null; }
}

# Servers are only unpacked, because their installation would start them.
unpack() { # PROGRAM PACKAGE FOLDER
  command -v "$1" >/dev/null && return
  update_package_lists && (cd "$work" && apt-get download -qq "$2" && dpkg -x "$2"_*.deb "$2") && PATH="$PATH:$work/$2/$3"
}

# Everything that a test of either tier needs.
install_test_programs() {
  local packages=(chromium chrony e2fsprogs gcc libc6-dev mount openssl openssh-client poppler-utils procps python3 strace)
  packages+=(iproute2 nftables systemd tzdata util-linux)
  # Of the Debian package and the image.
  packages+=(adduser mandoc runc tini umoci)
  # Other people's TSAs, tokens and verifiers.
  packages+=(bindfs curl default-jdk-headless golang-go golang-golang-x-mod-dev libbcpkix-java opensc softhsm2)
  packages+=(dbus-daemon libnss3-tools libtpm2-pkcs11-1 libtss2-tcti-swtpm0 libtss2-tcti-tabrmd0 p11-kit-modules swtpm)
  # Of wrong clocks, and of edited PDFs.
  packages+=(faketime mupdf-tools qpdf)
  # Of the example client.
  packages+=(protobuf-compiler python3-cryptography python3-grpcio python3-protobuf)
  # Of the Ansible role.
  packages+=(ansible-core)
  # Of off-site backups.
  packages+=(restic)
  # Of the servers below.
  packages+=(libdb5.3 libglib2.0-0 libgnutls-dane0 libidn12 liblua5.3-0 libnsl2 libopentracing-c-wrapper0 libpcre2-8-0 libtss2-sys1 libwrap0 zlib1g)
  install_packages "${packages[@]}" || return 1
  unpack promtool prometheus usr/bin && unpack nginx nginx usr/sbin && unpack exim4 exim4-daemon-light usr/sbin &&
    unpack haproxy haproxy usr/sbin && unpack tpm2-abrmd tpm2-abrmd usr/sbin || return 1
  # Exim delivers as the account that its installation would make.
  id Debian-exim >/dev/null 2>&1 || useradd --system --no-create-home Debian-exim
}

# Each step also keeps its output in a file of its name, so that steps can run side by side and are counted at the end.
step() { # NAME COMMAND…: a command whose last line counts tests
  local name=$1
  shift
  "$@" 2>&1 | tee "$work/$name.log"
  echo "# $0: $name ended after $SECONDS s"
}

as_test() { # COMMAND…: makes one test of a command
  if "$@"; then echo '1 passed, 0 failed, 0 skipped'; else echo "not ok - $*"$'\n''0 passed, 1 failed, 0 skipped'; fi
}

# Skips that no installation can prevent.
allowed_skips='this clone is closed to other accounts|the binary of RocksDB does not load'

# Repeats the failures of the steps, since their output is long, and prints the totals. Only the step "quick" may skip what it likes.
summarise() { # NAME…
  local name log allowed passed=0 failed=0 skipped=0
  for name; do
    log=$work/$name.log allowed=$allowed_skips
    [[ $name != quick ]] || allowed=.
    # With the reason, because the end of the output is often all that a reader gets.
    awk '/^not ok/ { print; left = 12; next } /^(ok|#)/ { next } left-- > 0 && /^ / { print substr($0, 1, 300) }' "$log"
    grep -a ' # SKIP' "$log" | grep -avE "$allowed" | sed 's/^ok/not ok/'
    if [[ $(grep -aE '^[0-9]+ passed, ' "$log" | tail -n 1) =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
      passed=$((passed + BASH_REMATCH[1])) skipped=$((skipped + BASH_REMATCH[3]))
      failed=$((failed + BASH_REMATCH[2] + $(grep -a ' # SKIP' "$log" | grep -acvE "$allowed")))
    else
      echo "not ok - the step $name printed no count"
      failed=$((failed + 1))
    fi
  done
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0))
}
