"""Writes test/fixtures/documents with pyHanko 0.17 and OpenSSL, under keys that are made here and then discarded.

Usage: python stamp-documents.py FOLDER
"""

import asyncio
import hashlib
import io
import subprocess
import sys
import tempfile
from pathlib import Path

from asn1crypto import cms, parser, tsp
from pyhanko.pdf_utils import generic, writer
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign import fields, signers, timestamps
from pyhanko.sign.ades.api import CAdESSignedAttrSpec
from pyhanko.sign.signers.pdf_cms import PdfCMSSignedAttributes

TEXT = b"Amount: 10000 yen"
CURVE = "ec -pkeyopt ec_paramgen_curve:P-256"
out = Path(sys.argv[1]).resolve()
scratch = tempfile.TemporaryDirectory()
work = Path(scratch.name)


def openssl(words, data=None):
    return subprocess.run(["openssl", *words.split()], input=data, cwd=work, check=True, capture_output=True).stdout


def make_key(name, algorithm, extension="keyUsage=nonRepudiation"):
    openssl(f"req -x509 -newkey {algorithm} -nodes -days 3650 -subj /CN={name}.example -addext {extension} -keyout {name}.key -out {name}.crt")
    return signers.SimpleSigner.load(work / f"{name}.key", work / f"{name}.crt")


def reply(query):
    (work / "query").write_bytes(query)
    return openssl("ts -reply -config tsa.cnf -section tsa -queryfile query -signer tsa.crt -inkey tsa.key")


class OpensslTsa(timestamps.TimeStamper):
    async def async_request_tsa_response(self, request):
        return tsp.TimeStampResp.load(reply(request.dump()))


def invoice():
    pdf = writer.PdfFileWriter(stream_xrefs=False)
    contents = pdf.add_object(generic.StreamObject(stream_data=b"BT (%s) Tj ET" % TEXT))
    pdf.insert_page(writer.PageObject(contents, (0, 0, 595, 842)))
    result = io.BytesIO()
    pdf.write(result)
    return result.getvalue()


def stamp(pdf):
    return signers.PdfTimeStamper(OpensslTsa()).timestamp_pdf(IncrementalPdfFileWriter(io.BytesIO(pdf)), "sha256").getvalue()


def sign(pdf, signer):
    metadata = signers.PdfSignatureMetadata(field_name="Signature", subfilter=fields.SigSeedSubFilter.PADES)
    return signers.sign_pdf(IncrementalPdfFileWriter(io.BytesIO(pdf)), metadata, signer, OpensslTsa()).getvalue()


def cades(signer, detached):
    attributes = PdfCMSSignedAttributes(cades_signed_attrs=CAdESSignedAttrSpec(timestamp_content=detached))
    signing = signer.async_sign_general_data(
        TEXT, "sha384", detached=detached, use_cades=True, timestamper=OpensslTsa(), signed_attr_settings=attributes
    )
    return asyncio.run(signing).dump()


def plain_cms(name, options="", stamped=None):
    """A signature that, unlike CAdES, does not cover its certificate."""
    signed = cms.ContentInfo.load(openssl(f"cms -sign -binary -nodetach -outform DER -signer {name}.crt -inkey {name}.key {options}", TEXT))
    info = signed["content"]["signer_infos"][0]
    token = token_over(stamped or info["signature"].native)
    info["unsigned_attrs"] = [{"type": "signature_time_stamp_token", "values": [token]}]
    return signed.dump()


def archived(file):
    """Adds archive time-stamps of versions 2 and 3, which pyHanko cannot make. The index of version 3 lists nothing."""
    signed = cms.ContentInfo.load(file)
    data = signed["content"]
    info = data["signer_infos"][0]
    head = b"".join(info[name].dump() for name in info if name != "unsigned_attrs")
    content = data["encap_content_info"]
    second = token_over(content.dump() + data["certificates"].dump() + head + info["unsigned_attrs"].dump())
    index = bytes.fromhex("3006300030003000")
    third = token_over(content["content_type"].dump() + hashlib.sha256(TEXT).digest() + head + index)
    third["content"]["signer_infos"][0]["unsigned_attrs"] = [attribute("0.4.0.1733.2.5", index)]
    info["unsigned_attrs"].append(attribute("1.2.840.113549.1.9.16.2.48", second.dump()))
    info["unsigned_attrs"].append(attribute("0.4.0.1733.2.4", third.dump()))
    return signed.dump()


def attribute(oid, value):
    return cms.CMSAttribute.load(parser.emit(0, 1, 16, cms.CMSAttributeType(oid).dump() + parser.emit(0, 1, 17, value)))


def token_over(data):
    return tsp.TimeStampResp.load(token_file(data))["time_stamp_token"]


def token_file(data, digest="sha256"):
    return reply(openssl(f"ts -query -{digest} -cert", data))


(work / "tsa.cnf").write_text(
    "[tsa]\nserial=serial\nsigner_digest=sha256\ness_cert_id_alg=sha256\ndefault_policy=1.2.3\ndigests=sha1,sha256,sha384,sha512\naccuracy=secs:1\n"
)
make_key("tsa", CURVE, "extendedKeyUsage=critical,timeStamping")
ec, rsa = make_key("ec", CURVE), make_key("rsa", "rsa:2048")
make_key("rsa-3", "rsa:2048 -pkeyopt rsa_keygen_pubexp:3")
files = {
    "stamped.pdf": stamp(invoice()),
    "signed.pdf": sign(invoice(), ec),
    "signed-then-stamped.pdf": stamp(sign(invoice(), rsa)),
    "attached.p7m": cades(ec, False),
    "archived.p7m": archived(cades(ec, False)),
    "foreign-stamp.p7m": plain_cms("rsa", stamped=b"another signature"),
    "invoice.txt": TEXT,
    "invoice.txt.p7s": cades(rsa, True),
    "invoice.txt.tsr": token_file(TEXT, "sha512"),
    "sha1.tsr": token_file(TEXT, "sha1"),
    "plain-ec.p7m": plain_cms("ec"),
    "plain-rsa.p7m": plain_cms("rsa", "-keyid"),
    "plain-rsa-3.p7m": plain_cms("rsa-3"),
    "no-attributes.p7m": plain_cms("rsa", "-noattr"),
    "no-certificate.p7m": plain_cms("rsa", "-nocerts"),
}
for name, contents in files.items():
    (out / name).write_bytes(contents)
