"""Validates the document time-stamp of each PDF in a folder with pyHanko, in one process, and prints how many are valid, and its processor time."""

import sys
import time
from datetime import timedelta
from pathlib import Path

from pyhanko.keys import load_certs_from_pemder
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import validate_pdf_timestamp
from pyhanko_certvalidator import ValidationContext

folder, roots, chain, *crls = sys.argv[1:]
context = ValidationContext(
    trust_roots=list(load_certs_from_pemder([roots])),
    other_certs=list(load_certs_from_pemder([chain])),
    crls=[Path(crl).read_bytes() for crl in crls],
    revocation_mode="require",
    time_tolerance=timedelta(minutes=5),
)
valid = 0
for path in sorted(Path(folder).glob("*.pdf")):
    with path.open("rb") as file:
        status = validate_pdf_timestamp(PdfFileReader(file).embedded_signatures[0], context)
        valid += status.intact and status.valid and status.trusted
print(valid, time.process_time())
