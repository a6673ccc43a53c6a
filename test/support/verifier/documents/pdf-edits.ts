/** Holds a sample PDF contract of two pages, and edits that a later revision can make to the contract, each with the expected verdict. */

import { bytesSource } from '#verifier/documents/source.js';
import { revisionComparer, type LaterRevisions } from '#verifier/documents/pdf/revisions.js';
import {
  appendRevision,
  emptyStamp,
  stream,
  withEntries,
  type Objects,
  type RevisionOptions,
} from './pdf-updates.js';

export const compared = (stamped: Uint8Array, file: Uint8Array): Promise<LaterRevisions> =>
  revisionComparer(bytesSource(file))(stamped.length);

const font = (name: string): string => `<< /Type /Font /Subtype /Type1 /BaseFont /${name} >>`;
const line = (text: string, y: number): string => `BT /F1 14 Tf 5 ${y} Td (${text}) Tj ET`;
export const picture = (text: string): string =>
  stream(
    `0.8 g 0 0 100 20 re f 0 g ${line(text, 5)}`,
    '/Subtype /Form /BBox [0 0 100 20] /Resources << /Font << /F1 5 0 R >> >>',
  );

export const contract: Readonly<Objects> = {
  1: '<< /Type /Catalog /Pages 2 0 R /AcroForm 6 0 R /OCProperties << /OCGs [12 0 R] /D << /OFF [12 0 R] >> >> >>',
  2: '<< /Type /Pages /Kids [3 0 R 7 0 R] /Count 2 /MediaBox [0 0 200 200] /Resources 8 0 R >>',
  3: '<< /Type /Page /Parent 2 0 R /Contents 4 0 R /Annots [9 0 R 11 0 R] >>',
  4: stream(`${line('Total 10000 yen', 170)} /OC /Draft BDC ${line('Void', 140)} EMC`),
  5: font('Helvetica'),
  6: '<< /Fields [9 0 R 11 0 R 15 0 R] /DR << /Font << /F1 5 0 R >> >> >>',
  7: '<< /Type /Page /Parent 2 0 R /Contents 13 0 R /Rotate 90 /Annots 14 0 R >>',
  8: '<< /Font << /F1 5 0 R >> /Properties << /Draft 12 0 R >> >>',
  9: '<< /Subtype /Widget /FT /Tx /T (Payee) /V (North) /DA (/F1 14 Tf) /F 4 /Rect [5 100 105 120] /AP << /N 10 0 R >> /P 3 0 R >>',
  10: picture('North'),
  11: '<< /Subtype /Widget /FT /Sig /T (Buyer) /F 4 /Rect [5 60 105 80] /P 3 0 R >>',
  12: '<< /Type /OCG /Name (Draft) >>',
  13: stream(line('Terms', 170)),
  14: '[15 0 R]',
  15: '<< /Subtype /Widget /FT /Sig /T (Archive) /F 4 /Rect [0 0 0 0] /P 7 0 R >>',
};

export class Draft {
  readonly objects: Objects;
  #saved: Objects;

  constructor(objects: Readonly<Objects> = contract) {
    this.objects = { ...objects };
    this.#saved = objects;
  }

  /** @returns a reference to the new object */
  add(body: string): string {
    const number = Object.keys(this.objects).length + 1;
    this.objects[number] = body;
    return `${number} 0 R`;
  }

  replace(number: number, from: string | RegExp, to: string): void {
    this.objects[number] = this.objects[number]?.replace(from, to) ?? null;
  }

  /** Adds an entry, unless the key is there. */
  extend(number: number, key: string, value: string): void {
    const body = this.objects[number];
    if (body?.includes(`/${key} `) === false) this.objects[number] = withEntries(body, `/${key} ${value}`);
  }

  addField(entries: string): void {
    const field = this.add(`<< ${entries} /F 4 /P 3 0 R >>`);
    this.replace(3, /\/Annots \[[^\]]*/, `$& ${field}`);
    this.replace(6, '/Fields [', `$&${field} `);
  }

  appearance(): string {
    return `<< /N ${this.add(picture('Total 90000'))} >>`;
  }

  sign(rect: string, entries = '', subFilter = 'ETSI.CAdES.detached'): void {
    const value = this.add(`<< /SubFilter /${subFilter} /Contents <00> >>`);
    this.addField(
      `/Subtype /Widget /FT /Sig /T (${value}) /V ${value} /Rect [${rect}] /AP ${this.appearance()} ${entries}`,
    );
    this.extend(6, 'SigFlags', '3');
  }

  /** `fillStamp` completes the stamp once the revision is saved. */
  prepareStamp(): void {
    const value = this.add(emptyStamp);
    this.addField(`/Subtype /Widget /FT /Sig /T (${value}) /V ${value} /Rect [0 0 0 0]`);
  }

  fill(field: number): void {
    this.extend(field, 'V', this.add('<< /Contents <00> >>'));
    this.extend(field, 'AP', this.appearance());
    this.extend(field, 'Lock', '<< /Action /All >>');
  }

  /** Appends what has changed since the last call. */
  saveOnto(pdf: Uint8Array, options: RevisionOptions = {}): Buffer {
    const changed = Object.entries(this.objects).filter(
      ([number, body]) => body !== this.#saved[Number(number)],
    );
    this.#saved = { ...this.objects };
    return appendRevision(pdf, Object.fromEntries(changed), options);
  }
}

export type Edit = (draft: Draft) => unknown;
const POINT = '0 0 0 0';
const AREA = '0 165 100 185';

export const edits: Record<LaterRevisions['verdict'], Record<string, Edit>> = {
  unchanged: {
    'validation data': (d) => d.extend(1, 'DSS', d.add(`<< /Certs [${d.add(stream('certificate'))}] >>`)),
    'new metadata': (d) => d.extend(1, 'Metadata', d.add(stream('<x/>', '/Type /Metadata /Subtype /XML'))),
    'a version and an extension': (d) => [
      d.extend(1, 'Version', '/2.0'),
      d.extend(1, 'Extensions', '<< /ESIC << >> >>'),
    ],
    'the mark of iText': (d) => d.extend(2, 'ITXT', '(5.5)'),
    'a further stamp': (d) => d.sign(POINT, '', 'ETSI.RFC3161'),
    'an invisible signature': (d) => d.sign('50 170 50 170'),
    'a signature in a prepared, invisible field': (d) => d.fill(15),
    'a further font for the form': (d) => d.replace(6, '<< /F1', `<< /Helv ${font('Courier')} /F1`),
    'defaults for the form': (d) => [
      d.extend(6, 'DA', '(/F1 0 Tf)'),
      d.extend(6, 'NeedAppearances', 'false'),
    ],
    'another spelling': (d) => [
      d.replace(2, '200]', '200.0%\n]'),
      d.replace(9, '/V (North)', '/#56<4e6f 727468>'),
      d.replace(9, '(Payee)', '(\\120a\\\nyee)'),
    ],
    'a rounded size of the pages': (d) => d.replace(2, '[0 0 200 ', '[0 -0.000001 199.9999999996 '),
    'a dictionary that is written in place': (d) => d.replace(8, '5 0 R', font('Helvetica')),
    'contents that are written again': (d) => d.replace(4, '<<', '<< '),
  },
  visibleSignature: {
    'a signature over the amount': (d) => d.sign(AREA),
    'a signature in a prepared, visible field': (d) => d.fill(11),
    'a signature that is an upright line': (d) => d.sign('50 0 50 200'),
    'a signature that is a line': (d) => d.sign('0 175 200 175'),
    'a signature that is a point with a border': (d) =>
      d.sign('50 170 50 170', '/MK << /BC [0] >> /BS << /W 40 >>'),
    'a signature whose widget is a child': (d) => {
      const field = d.add('<< /FT /Sig /T (Parent) /V << >> >>');
      const widget = d.add(`<< /Subtype /Widget /Parent ${field} /Rect [${AREA}] /AP ${d.appearance()} >>`);
      d.extend(parseInt(field), 'Kids', `[${widget}]`);
      d.replace(6, '/Fields [', `$&${field} `);
      d.replace(14, ']', ` ${widget}]`);
    },
  },
  changed: {
    'another amount': (d) => d.replace(4, '10000', '90000'),
    'another amount that poses as validation data': (d) => [
      d.replace(4, '10000', '90000'),
      d.extend(1, 'DSS', '<< /Certs [4 0 R] >>'),
    ],
    'further contents': (d) => d.replace(7, '13 0 R', `[13 0 R ${d.add(stream(line('Paid', 20)))}]`),
    'freed contents': (d) => (d.objects[13] = null),
    'another font': (d) => d.replace(5, 'Helvetica', 'Courier'),
    'a cropped page': (d) => d.extend(3, 'CropBox', '[0 0 200 150]'),
    'pages that are wider by more than rounding': (d) =>
      d.replace(2, /(MediaBox \[\S+ \S+) \S+/, '$1 200.000002'),
    'a rounded rectangle of a field': (d) => d.replace(9, '105 120', '105.0000001 120'),
    'a further font for the pages': (d) => d.replace(8, '<< /F1', `<< /F2 ${font('Courier')} /F1`),
    'an inherited rotation': (d) => d.extend(2, 'Rotate', '180'),
    'swapped pages': (d) => d.replace(2, '3 0 R 7 0 R', '7 0 R 3 0 R'),
    'a removed page': (d) => d.replace(2, ' 7 0 R] /Count 2', '] /Count 1'),
    'another page tree': (d) =>
      d.replace(1, '/Pages 2 0 R', `/Pages ${d.add('<< /Type /Pages /Kids [7 0 R] /Count 1 >>')}`),
    'a layer that is switched on': (d) => d.replace(1, '/OFF', '/ON'),
    'a copy in place of a hidden layer': (d) => d.replace(8, '12 0 R', d.add(contract[12] ?? '')),
    'another value of a field': (d) => d.replace(9, 'North', 'South'),
    'another appearance of a field': (d) => d.replace(10, 'North', 'South'),
    'a hidden field': (d) => d.replace(9, '/F 4', '/F 2'),
    'a removed annotation': (d) => d.replace(3, ' 11 0 R', ''),
    'reordered annotations': (d) => d.replace(3, '9 0 R 11 0 R', '11 0 R 9 0 R'),
    'a new text field': (d) =>
      d.addField(`/Subtype /Widget /FT /Tx /T (New) /Rect [${AREA}] /AP ${d.appearance()}`),
    'a note that poses as a signature': (d) => d.addField('/Subtype /Text /FT /Sig /Rect [50 170 50 170]'),
    'a signature below a text field': (d) => d.sign(POINT, '/Parent 9 0 R'),
    'a signature with an action': (d) => d.sign(POINT, '/AA << /PO << /S /Hide /T (Payee) >> >>'),
    'a prepared field that grows when it is signed': (d) => [d.fill(15), d.replace(15, POINT, AREA)],
    'an appearance for a field that is not signed': (d) => d.extend(11, 'AP', d.appearance()),
    'a replaced font of the form': (d) => d.replace(6, '/F1 5 0 R', `/F1 ${font('Courier')}`),
    'a demand for new appearances': (d) => d.extend(6, 'NeedAppearances', 'true'),
    'an action on opening': (d) => d.extend(1, 'OpenAction', '<< /S /Hide /T (Payee) >>'),
    'a key that objects of JavaScript inherit': (d) => d.extend(3, 'constructor', '1'),
  },
  cannotTell: {
    'an integer that becomes a real number': (d) => d.replace(7, '/Rotate 90', '$&.0'),
    'a null over an inherited entry': (d) => d.extend(3, 'Resources', 'null'),
    'a repeated key': (d) => d.replace(3, '/Contents', '/Contents 13 0 R $&'),
    'a reference to nothing': (d) => d.extend(1, 'DSS', '900 0 R'),
    'another generation': (d) => d.replace(3, '/Contents 4 0', '/Contents 4 1'),
    'an object inside a stream': (d) =>
      d.add(stream(`endstream\nendobj\n5 0 obj\n${font('Courier')}\nendobj`)),
    'a signature with the name of a text field': (d) =>
      d.addField(`/Subtype /Widget /FT /Sig /T (Payee) /Rect [${POINT}]`),
  },
};
