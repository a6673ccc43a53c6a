// How the site's search reads and ranks. VitePress sends the source of each function to the browser, so none may use anything from outside.

/**
 * Splits a text into the words of the search. Japanese has no spaces, so the dictionary of Intl.Segmenter finds its words.
 * Many readers write "time-stamp" and "e-mail" without the hyphen.
 */
function wordsOf(text) {
  const segmenter = new Intl.Segmenter('ja', { granularity: 'word' });
  return text
    .normalize('NFKC')
    .replaceAll(/\b(time(?=-stamp)|e(?=-mail))-/gi, '$1')
    .split(/[^\p{L}\p{N}\p{M}_]+/u)
    .flatMap((run) =>
      /^\w+$/.test(run) ? [run] : [...segmenter.segment(run)].map(({ segment }) => segment),
    );
}

/** Cuts English endings, so that "restore" finds "Restoring". Words that stand in nearly every section are left out. */
function stemOf(word) {
  const lower = word.toLowerCase();
  if (/^(a|an|and|are|do|for|from|how|i|in|is|of|on|or|the|to|what|where)$/.test(lower)) return null;
  return lower.replace(/^([a-z]{3,}?)(ing|ed|es|e|(?<!s)s)$/, '$1');
}

/** A reader who searches usually wants the steps of a task, which the guides have. */
function weightOf(url) {
  if (url.includes('/guides/')) return 2;
  return /\/(internals|src|files)\/|CHANGELOG/.test(url) ? 0.5 : 1;
}

export const miniSearch = {
  options: { tokenize: wordsOf, processTerm: stemOf },
  // A query often has one word that the manual does not use, such as "dead" in "replace dead server". Sections with more of the words rank higher.
  searchOptions: { combineWith: 'OR', fuzzy: false, boostDocument: weightOf },
};
