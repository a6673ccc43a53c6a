// The intake's answer to an inspector: the report and the CSV file for one quarter, with the names under which the documents came in.
import { openAsBlob, readFileSync } from 'node:fs';
import { extname } from 'node:path';

/** @typedef {import('taa/verify').Verifier} Verifier */
/** @typedef {import('taa/verify').FileAnswer} FileAnswer */
/** @typedef {import('./archive.mjs').Archive} Archive */
/** @typedef {'en' | 'ja'} Language */

/** A report shows its times in this zone, so its quarter begins at midnight there. */
const offsetsInHours = { en: 0, ja: 9 };

const headings = {
  en: { stored: 'Stored', id: 'Folder' },
  ja: { stored: '保管日', id: '保管先' },
};

/** Enough of an id to find its folder. */
const SHORT_ID = 8;

/**
 * @param {string} firstMonth such as 2026-10 for October to December
 * @param {Language} language
 * @returns {{ from: Date, until: Date } | null} null unless the text names a month
 */
export function parseQuarter(firstMonth, language) {
  const [, year, month] = /^(2\d{3})-(0[1-9]|1[0-2])$/.exec(firstMonth) ?? [];
  if (year === undefined) return null;
  /** @param {number} monthsLater */
  const midnight = (monthsLater) =>
    new Date(Date.UTC(Number(year), Number(month) - 1 + monthsLater, 1, -offsetsInHours[language]));
  return { from: midnight(0), until: midnight(3) };
}

/**
 * Checks every document that the service keeps. A pending or withdrawn document is in the report too, as a problem.
 * @param {Verifier} verifier
 * @param {Archive} archive
 * @param {{ from: Date, until: Date, language: Language }} request
 * @param {Date} now
 */
export async function reportQuarter(verifier, archive, { from, until, language }, now) {
  const files = [];
  /** @type {Map<string, { path: string, name: string, storedAt: Date | null }>} */
  const entries = new Map();
  for (const status of /** @type {const} */ (['accepted', 'pending']))
    for (const id of archive.ids(status)) {
      // After a crash, a document may be in both folders.
      if (entries.has(id)) continue;
      const { name, storedAt } = readLabel(archive, status, id);
      // Only the ending of the sender's name matters to the check, because it tells the format.
      const path = `${id}/document${extname(name)}`;
      entries.set(id, { path, name, storedAt });
      const { document, token, proof } = archive.paths(status, id);
      files.push({
        name: path,
        open: () => openAsBlob(document),
        token: token === null ? null : () => readFileSync(token),
        proof: proof === null ? null : () => readFileSync(proof),
      });
    }

  /** @param {FileAnswer} answer */
  const idIn = ({ file }) => file.split('/')[0];
  /** @param {FileAnswer} answer of a document, or of a file in a ZIP file, as in march.zip/invoice.pdf */
  const title = (answer) => {
    const entry = entries.get(idIn(answer));
    return entry && entry.name + answer.file.slice(entry.path.length);
  };
  // Add the columns of your own database here, such as the supplier and the amount.
  /** @type {import('taa/verify').PaperOptions['columns']} */
  const columns = {
    [headings[language].stored]: (answer) => formatDay(entries.get(idIn(answer))?.storedAt, language),
    [headings[language].id]: (answer) => `${idIn(answer).slice(0, SHORT_ID)}…`,
  };
  const check = verifier.checkFiles(files, now, { from, until });
  return {
    html: await check.report({ language, title, columns }),
    csv: await check.csv({ language, title, columns }),
    summary: await check.summary(),
  };
}

/**
 * A damaged result.json must not take its document out of the report.
 * @param {Archive} archive
 * @param {import('./archive.mjs').Status} status
 * @param {string} id
 */
function readLabel(archive, status, id) {
  try {
    return archive.label(status, id);
  } catch {
    return { name: `${status}/${id}`, storedAt: null };
  }
}

/**
 * @param {Date | null | undefined} time
 * @param {Language} language
 */
const formatDay = (time, language) =>
  time && new Date(time.getTime() + offsetsInHours[language] * 3_600_000).toISOString().slice(0, 10);
