#!/usr/bin/env bash
# For trials: makes, in the current directory, all that a new cluster needs: two roots, the keys and certificates of nodes and
# people, the signed genesis, an archive for each site, and the configuration of taactl. Whoever can read that directory can sign
# as every administrator and node. docs/guides/operator.md shows how each of them makes their own keys instead.
#
# Copy this file, change what stands above the line, and run it ("bash new-cluster.sh") on a machine without a network. Nothing
# that exists is overwritten: if it ended early, begin in an empty directory.

cluster=taa.example.jp # for ever: the name in all certificates
organization='Example K.K.'
# Each site with the address of its node, as the others and the TSAs reach it.
sites='tokyo=192.0.2.1 osaka=198.51.100.1 fukuoka=203.0.113.1'
# Those of them without a reference clock: their nodes vote, and measure nothing.
witnesses=''
# The first one signs the genesis. Two must sign whatever permits something ("approvals" below).
administrators='yamada suzuki tanaka'
# The lifetimes of the root and of the spare root. No certificate outlasts its root.
root_years=30 spare_root_years=30

# The PKCS#11 URI at which the key $1 is to be generated: root, root2, SITE-issuing or SITE-log. Where this prints nothing, the key
# is a file. docs/guides/hsm.md has an example.
key_uri() { :; }

# What differs from the default policy; an order can change all of it later.
policy() {
  cat <<POLICY
audit: { limit: 500ms, interval: 60s, maxDelay: 100ms, certificateLife: 24h, lease: 180s }
taaAlarm: 30ms
taaStop: 100ms
approvals: { permits: 2 }
POLICY
}

# The configuration of the node at site $1 with address $2. taad.yaml beside this file explains every key.
configuration() {
  cat <<CONFIGURATION
node: $1
dataDirectory: /var/lib/taad
genesis: genesis
keys: { directory: keys, passphraseFile: keys.pass, tlsCertificate: tls.crt }
listen:
  peers: $2:7401
  clients: $2:7402
  administration: $2:7403
  metrics: 127.0.0.1:7404
peers:
$(for site in $sites; do echo "  - { node: ${site%=*}, address: ${site#*=}:7401 }"; done)
timing: wan
clock:
  profile: public-nict
  sources:
    - { name: UTC(NICT), address: ntp.nict.jp:123, role: reference }
    # Only authenticated monitors of two named operators stop the clock if the reference is false. To use these, remove the "#",
    # and let this host reach them on TCP 4460 and by UDP.
    #- { name: ptb, operator: PTB, role: monitor, nts: { server: ptbtime1.ptb.de } }
    #- { name: netnod, operator: Netnod, role: monitor, nts: { server: nts.netnod.se } }
    #- { name: cloudflare, operator: Cloudflare, role: monitor, nts: { server: time.cloudflare.com } }
CONFIGURATION
}

# ----------------------------------------------------------------------------------------------------------------------

set -euo pipefail
umask 077
read -r first others <<<"$administrators"

new_passphrase() { (set -o noclobber && head -c 32 /dev/urandom | base64 >"$1"); }
for name in $administrators; do new_passphrase "$name.pass"; done

# Makes the root $2 in the directory $1: on its token, or as a file with the passphrase $1.pass.
new_root() {
  local out=$1 uri place=(--passphrase-file "$1.pass")
  uri=$(key_uri "$2")
  if [[ $uri ]]; then place=(--root-key "$uri"); else new_passphrase "$out.pass"; fi
  taactl ca init --out "$out" --organization "$organization" "${place[@]}" "${@:3}"
}
new_root ca root --name "$organization TAA root" --years "$root_years"
new_root ca2 root2 --name "$organization TAA root 2" --years "$spare_root_years"
cat ca/ca.crt ca2/ca.crt >roots.crt

authority=(--authority ca) && [[ -e ca.pass ]] && authority+=(--authority-passphrase-file ca.pass)
issue() { taactl ca issue "${authority[@]}" --cluster "$cluster" "$@"; }
for site in $sites; do
  name=${site%=*}
  kind=full && [[ " $witnesses " == *" $name "* ]] && kind=witness
  # Each site has its own, so that what is stolen at one site opens no keys of another.
  new_passphrase "keys-$name.pass"
  issuing=$(key_uri "$name-issuing") log=$(key_uri "$name-log")
  issue ${issuing:+--issuing-key "$issuing"} ${log:+--log-key "$log"} \
    --role node --kind "$kind" --name "$name" --site "$name" --days 1095 --out "nodes/$name" --passphrase-file "keys-$name.pass"
done
for name in $administrators; do issue --role admin --name "$name" --out people --passphrase-file "$name.pass"; done

policy >policy.yaml
members=() admins=() endpoints=()
for site in $sites; do members+=("nodes/${site%=*}/member.yaml") endpoints+=("$site:7403"); done
for name in $others; do admins+=("people/$name.crt"); done
taactl ca genesis --cluster "$cluster" --members "${members[@]}" --policy policy.yaml --ca roots.crt \
  --cert "people/$first.crt" --key "people/$first.key" --passphrase-file "$first.pass" ${admins:+--admin "${admins[@]}"} --out genesis

for site in $sites; do
  name=${site%=*}
  configuration "$name" "${site#*=}" >"nodes/$name/taad.yaml"
  cp genesis "nodes/$name/"
  cp "keys-$name.pass" "nodes/$name/keys.pass"
  # The data directory is the site's. If this machine has one, it is another node's, and closed to this user.
  sed 's/^dataDirectory:.*/dataDirectory: absent/' "nodes/$name/taad.yaml" >"nodes/$name/check.yaml"
  taad --check-config "nodes/$name/check.yaml" | sed 's/check\.yaml/taad.yaml/'
  rm "nodes/$name/check.yaml"
  tar -cf "$name.tar" -C "nodes/$name" taad.yaml genesis tls.crt keys keys.pass
done

# What each administrator puts into ~/.config/taactl.
for name in $administrators; do
  mkdir -p "taactl/$name"
  cp roots.crt genesis "people/$name.crt" "people/$name.key" "$name.pass" "taactl/$name/"
  cat >"taactl/$name/config.yaml" <<CONTEXT
current-context: $cluster
contexts:
  - name: $cluster
    endpoints: $(IFS=, && echo "${endpoints[*]}")
    ca: roots.crt
    cert: $name.crt
    key: $name.key
    passphraseFile: $name.pass
    genesis: genesis
CONTEXT
done

cat <<NEXT

At each site:            sudo -u taad tar -xf - -C /etc/taad < SITE.tar
For each administrator:  install -d -m 0700 ~/.config/taactl && cp taactl/NAME/* ~/.config/taactl/

$PWD keeps every private key with its passphrase:
  the roots            ca/, ca2/, ca.pass, ca2.pass
  the nodes            nodes/, SITE.tar, keys-SITE.pass
  the administrators   people/, taactl/, NAME.pass
Only keys on tokens are elsewhere. Whoever can read this directory can sign as every administrator and node, so one person can
approve their own orders. Hand the files out, put the roots into safes, and delete all other keys here.
NEXT
