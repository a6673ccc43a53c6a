/** Reads what is embedded in a verification page's HTML file, so that commands and TAAs that write into one folder recognise their own pages. */

const mainTagOf = (page: string): string => /<main data-[^>]*>/.exec(page)?.[0] ?? '';

/** Only the page of one TSA has an evidence file. False also for a page that is cut off. */
export const hasBuiltInEvidence = (page: string): boolean => mainTagOf(page).includes(' data-evidence="');

export const isFolderPage = (page: string): boolean => mainTagOf(page).includes(' data-folder');

export const builtInGeneses = (page: string): readonly Uint8Array[] =>
  (/ data-genesis="([^"]*)"/.exec(mainTagOf(page))?.[1]?.split(' ') ?? []).map((text) =>
    Buffer.from(text, 'base64'),
  );

export const isCutOff = (page: string): boolean => !page.trimEnd().endsWith('</html>');
