/** Reads what a verification page's HTML has built in, such as the genesis, so that a command can tell its own pages in a folder from those of others. */

const mainTagOf = (page: string): string => /<main data-[^>]*>/.exec(page)?.[0] ?? '';

/** Only the page of one TSA has an evidence file. False also for a page that is cut off. */
export const hasBuiltInEvidence = (page: string): boolean => mainTagOf(page).includes(' data-evidence="');

export const isFolderPage = (page: string): boolean => mainTagOf(page).includes(' data-folder');

export const builtInGeneses = (page: string): readonly Uint8Array[] =>
  (/ data-genesis="([^"]*)"/.exec(mainTagOf(page))?.[1]?.split(' ') ?? []).map((text) =>
    Buffer.from(text, 'base64'),
  );

export const isCutOff = (page: string): boolean => !page.trimEnd().endsWith('</html>');
