/** Parses an e-mail into headers, text and attached files. Every part is in base64, except a short text in ASCII. */

export interface Mail {
  /** Empty if there is none. */
  readonly header: (name: string) => string;
  readonly text: string;
  readonly files: ReadonlyMap<string, Buffer>;
}

export function readMail(letter: string): Mail {
  const whole = partOf(letter);
  const boundary = /boundary="([^"]+)"/.exec(whole.header('Content-Type'))?.[1];
  const parts = boundary === undefined ? [whole] : whole.body.split(`--${boundary}`).slice(1, -1).map(partOf);
  const [text, ...files] = parts.map(({ header, body }): [string, Buffer] => [
    /filename="?([^";]+)/.exec(header('Content-Disposition'))?.[1] ?? '',
    Buffer.from(body, header('Content-Transfer-Encoding') === '7bit' ? 'ascii' : 'base64'),
  ]);
  return { header: whole.header, text: String(text?.[1]).replace(/\r\n/g, '\n'), files: new Map(files) };
}

function partOf(part: string) {
  const [head = '', body = ''] = part.split(/\n\n(.*)/s);
  const header = (name: string): string =>
    decoded(
      (new RegExp(`^${name}: (.*(?:\n[ \t].*)*)`, 'im').exec(head)?.[1] ?? '').replace(/\n[ \t]/g, ' '),
    );
  return { header, body };
}

/** A header of RFC 2047. */
const decoded = (value: string): string =>
  value
    .replace(/\?= +=\?/g, '?==?')
    .replace(/=\?UTF-8\?B\?([^?]*)\?=/gi, (_all, base64: string) =>
      Buffer.from(base64, 'base64').toString('latin1'),
    )
    .replace(/=\?UTF-8\?Q\?([^?]*)\?=/gi, (_all, quoted: string) =>
      quoted
        .replace(/_/g, ' ')
        .replace(/=([0-9A-F]{2})/g, (_octet, hex: string) => String.fromCharCode(parseInt(hex, 16))),
    )
    .replace(/[\u0080-\u00ff]+/g, (octets) => Buffer.from(octets, 'latin1').toString());
