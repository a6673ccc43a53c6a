/** Finds English in output that should be Japanese. */

/** Words that no command, key or name has. The catalogue quotes "not by itself" from the output of `taactl clock status`. */
const ENGLISH =
  /(?<![\w./-])(?:the|its?|is|are|has|have|of|and|or|with|from|no|not(?! by itself)|none|may|ok)(?![\w./-])/i;

/** The lines with English words, apart from those that are marked as English. The text must not be wrapped. */
export const unmarkedEnglish = (text: string): readonly string[] =>
  text.split('\n').filter((line) => !line.trimStart().startsWith('詳細（英語）：') && ENGLISH.test(line));
