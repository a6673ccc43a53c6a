"""Verifies a time-audit certificate with its receipt under the genesis of a cluster, offline.

    python3 verify_receipt.py GENESIS RECEIPT [CERTIFICATE.p7m]

Prints one line of JSON. Exit status: 0 verified, 4 refused. Needs Python 3.11 and nothing else.

This is a second implementation of docs/reference/formats.md. It shares no code with the first one (src/evidence),
but the same project maintains both, so it is no outside review. Whatever one of them accepts and the other refuses
is a mistake in one, or in the document.
"""

import json
import sys
from pathlib import Path

from certificate import verify_certificate
from errors import Refused
from genesis import read_genesis


def verify(genesis: bytes, receipt: bytes, certificate: bytes | None = None) -> dict:
    try:
        try:
            trusted = read_genesis(genesis)
        except ValueError as error:
            raise Refused("GENESIS_INVALID", str(error)) from None
        statement = verify_certificate(trusted, receipt, certificate)
    except Refused as refusal:
        return {"verdict": "refused", "reason": refusal.reason, "detail": str(refusal)}
    return {
        "verdict": "verified",
        "device": statement["audited"]["device"],
        "node": statement["auditor"]["node"],
        "measuredAt": statement["measuredAt"]["utc"],
        "withoutInterlock": statement["tokenAudit"] is not None,
        "result": {"verdict": statement["verdict"], "lowNs": statement["result"]["low"],
                   "highNs": statement["result"]["high"]},
    }


def main(arguments: list[str]) -> int:
    if len(arguments) not in (2, 3):
        sys.exit(__doc__)
    report = verify(*(Path(argument).read_bytes() for argument in arguments))
    print(json.dumps(report))
    return 0 if report["verdict"] == "verified" else 4


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
