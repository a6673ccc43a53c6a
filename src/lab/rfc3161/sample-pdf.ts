/** Generates a one-page PDF invoice with a document time-stamp (ISO 32000-2 §12.8.5). It is uncompressed, so a visitor can edit the amount. */

import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';

/** Its name in the laboratory's directory. */
export const SAMPLE_PDF = 'sample-invoice.pdf';

const CONTENTS = `<${'0'.repeat(8_192)}>`;
const RANGE = `[${' '.repeat(40)}]`;

/**
 * @param askTsa returns the response to a time-stamp request
 * @param comment ASCII without line breaks, which makes the file unique or large
 * @returns null if the TSA refused
 */
export async function stampedPdf(
  askTsa: (request: Uint8Array) => Promise<Uint8Array> | Uint8Array,
  comment = '',
  yen = 10_000,
): Promise<Uint8Array | null> {
  const [head = '', rest = ''] = invoice(comment, yen).split(CONTENTS);
  const range = `[0 ${head.length} ${head.length + CONTENTS.length} ${rest.length}]`;
  const tail = rest.replace(RANGE, range.padEnd(RANGE.length));
  const digest = sha256(bytesOf(head + tail));
  const response = readTimeStampResponse(
    await askTsa(encodeTimeStampRequest({ digest, nonce: 1n, wantsCertificate: true })),
  );
  if (response?.status !== 'granted') return null;
  return bytesOf(`${head}<${hexOf(response.token).padEnd(CONTENTS.length - 2, '0')}>${tail}`);
}

function invoice(comment: string, yen: number): string {
  const page = `BT /F1 24 Tf 72 750 Td (Sample invoice) Tj /F1 12 Tf 0 -40 Td (Amount: ${yen} yen) Tj ET`;
  const objects = [
    '<< /Type /Catalog /Pages 2 0 R /AcroForm << /Fields [6 0 R] /SigFlags 3 >> >>',
    '<< /Type /Pages /Kids [3 0 R] /Count 1 >>',
    '<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R /Resources << /Font << /F1 5 0 R >> >> /Annots [6 0 R] >>',
    `<< /Length ${page.length} >>\nstream\n${page}\nendstream`,
    '<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>',
    '<< /Type /Annot /Subtype /Widget /FT /Sig /T (Time-stamp) /F 132 /Rect [0 0 0 0] /P 3 0 R /V 7 0 R >>',
    `<< /Type /DocTimeStamp /Filter /Adobe.PPKLite /SubFilter /ETSI.RFC3161 /Contents ${CONTENTS} /ByteRange ${RANGE} >>`,
  ];
  let body = `%PDF-1.7\n%${comment}\n`;
  let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
  for (const [i, object] of objects.entries()) {
    table += `${String(body.length).padStart(10, '0')} 00000 n \n`;
    body += `${i + 1} 0 obj\n${object}\nendobj\n`;
  }
  return `${body}${table}trailer\n<< /Size ${objects.length + 1} /Root 1 0 R >>\nstartxref\n${body.length}\n%%EOF\n`;
}
