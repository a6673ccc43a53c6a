#!/bin/sh
# Made the files of test/fixtures/ml-dsa once, in the current directory. Needs OpenSSL 3.5 or later, and ../documents/invoice.txt.
# The key of each unit comes from the seed 0101…01, so that tests can sign further tokens with it.
set -eu
out=$PWD
document=$out/../documents/invoice.txt
cd "$(mktemp -d)"
dates='-not_before 20230101000000Z -not_after 20360101000000Z'

# unit NAME ALGORITHM ROOT [OPTION…]
unit() {
  name=$1 algorithm=$2 root=$3
  shift 3
  openssl genpkey -algorithm "$algorithm" -pkeyopt "hexseed:$(printf '01%.0s' $(seq 32))" -out "$name.key"
  openssl req -x509 -key "$name.key" -CA "$root.pem" -CAkey root.key -subj "/CN=$algorithm TSA" $dates -out "$name.pem" \
    -addext basicConstraints=critical,CA:FALSE -addext keyUsage=critical,digitalSignature \
    -addext extendedKeyUsage=critical,timeStamping "$@"
  openssl x509 -in "$name.pem" -outform DER -out "$out/$name.crt"
}

openssl req -x509 -newkey ML-DSA-87 -nodes -keyout root.key -subj '/CN=ML-DSA root' $dates -out root.pem
openssl x509 -in root.pem -outform DER -out "$out/root.crt"
unit 44 ML-DSA-44 root
unit 65 ML-DSA-65 root
# With the statement of a public authority, this certificate has more than 8,192 bytes.
unit 87 ML-DSA-87 root -addext "nsComment=$(printf 'Use is subject to the policy. %.0s' $(seq 25))"

# "openssl ts" cannot sign with ML-DSA, so "openssl cms" signs the TSTInfo of an RSA token again.
openssl req -x509 -newkey rsa:2048 -nodes -keyout rsa.key -subj /CN=RSA -addext extendedKeyUsage=critical,timeStamping -out rsa.pem
printf '[tsa]\ndefault_tsa=t\n[t]\nserial=serial\nsigner_digest=sha256\ndefault_policy=2.999\ndigests=sha512\n' >tsa.cnf
openssl ts -query -data "$document" -sha512 -out query
openssl ts -reply -config tsa.cnf -queryfile query -signer rsa.pem -inkey rsa.key -token_out -out rsa.tst
openssl cms -verify -inform DER -in rsa.tst -binary -noverify -certfile rsa.pem -out info

# sign FILE UNIT DIGEST [OPTION…]
sign() {
  file=$1 name=$2 digest=$3
  shift 3
  openssl cms -sign -binary -nodetach -nosmimecap -signer "$name.pem" -inkey "$name.key" -md "$digest" -outform DER -out "$out/$file" "$@"
}
for name in 44 65 87; do sign "$name.tst" "$name" sha512 -cades -in info -econtent_type id-smime-ct-TSTInfo; done
sign shake256.tst 44 shake256 -in info -econtent_type id-smime-ct-TSTInfo
sign invoice.p7m 44 sha512 -in "$document"
