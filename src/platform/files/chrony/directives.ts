/**
 * Parses the chrony directives that say how chronyd may move the host's clock: the maximum slew rate, the step at start-up, and the
 * leap-second mode. The slew rate also affects the monotonic clock, on which measurements rely. Never throws: other lines are skipped.
 */

/** chrony's own default, 83,333.333 ppm: far beyond any rate error that a useful bound could allow for. */
export const DEFAULT_MAX_SLEW_PPM = 83_333.333;

export const leapSecondModes = ['system', 'step', 'slew', 'ignore'] as const;
export type LeapSecondMode = (typeof leapSecondModes)[number];

/** Reads a number as chronyd does, ignoring trailing characters: "500ppm" is 500. */
const leadingNumber = (text: string): number =>
  Number(/^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?/i.exec(text)?.[0] ?? NaN);

/** A relevant directive. Order matters: the last `maxslewrate` counts, and included files are read in place. */
export type ChronyLine =
  | { readonly kind: 'maxslewrate'; readonly ppm: number }
  /** chronyd steps a larger error at its start. Infinity if the directive allows no step. */
  | { readonly kind: 'makestep'; readonly thresholdS: number }
  | { readonly kind: 'leapsecmode'; readonly mode: LeapSecondMode }
  /** A path or a glob pattern. */
  | { readonly kind: 'include'; readonly pattern: string }
  /** Folders whose `*.conf` files are read. `sourcedir` is ignored, because its files only name servers. */
  | { readonly kind: 'confdir'; readonly folders: readonly string[] };

/**
 * chronyd takes the words of a comment after `confdir` for folders, and ignores those that do not exist. So such a line works. An absolute
 * path in the comment is followed. Any other word is assumed to name no folder with chrony's settings in chronyd's working directory.
 */
function withoutComment(folders: readonly string[]): readonly string[] {
  const start = folders.findIndex((folder) => /^[#!;%]/.test(folder));
  return start < 0 ? folders : folders.filter((folder, at) => at < start || folder.startsWith('/'));
}

function parseLine(line: string): readonly ChronyLine[] {
  // Only ASCII's spaces separate words. For example, a full-width space after a folder is part of that folder's name.
  const [directive = '', ...values] = line.match(/[^\t-\r ]+/g) ?? [];
  const [value = ''] = values;
  switch (directive.toLowerCase()) {
    case 'maxslewrate': {
      const ppm = leadingNumber(value);
      return ppm >= 0 ? [{ kind: 'maxslewrate', ppm }] : [];
    }
    case 'makestep': {
      const [threshold = NaN, updates] = values.map(leadingNumber);
      return threshold >= 0 ? [{ kind: 'makestep', thresholdS: updates === 0 ? Infinity : threshold }] : [];
    }
    case 'leapsecmode': {
      const mode = leapSecondModes.find((known) => known === value.toLowerCase());
      return mode === undefined ? [] : [{ kind: 'leapsecmode', mode }];
    }
    case 'include':
      return [{ kind: 'include', pattern: value }];
    case 'confdir':
      return [{ kind: 'confdir', folders: withoutComment(values) }];
    default:
      return [];
  }
}

export const parseChronyConf = (text: string): readonly ChronyLine[] => text.split('\n').flatMap(parseLine);

/** How many values chronyd takes after each directive that is read here. */
const VALUE_COUNTS: ReadonlyMap<string, number> = new Map([
  ['maxslewrate', 1],
  ['makestep', 2],
  ['leapsecmode', 1],
  ['include', 1],
]);

const NON_ASCII_SPACE = /(?!\p{ASCII})\s/u;

/**
 * The first of these directives with which chronyd does not start, or whose rate is no decimal number. chronyd knows no comment after a
 * directive, and takes only ASCII's spaces for spaces. A `confdir` is malformed if it has another space outside its comment.
 */
export function findMalformedLine(text: string): string | undefined {
  return text.split(/\r?\n/).find((line) => {
    const [word = '', ...values] = line.trim().split(/\s+/);
    const directive = word.toLowerCase();
    if (directive === 'confdir') return NON_ASCII_SPACE.test(line.replace(/[\t ][#!;%].*/, ''));
    const count = VALUE_COUNTS.get(directive);
    if (count === undefined) return false;
    if (values.length !== count || NON_ASCII_SPACE.test(line)) return true;
    return directive === 'maxslewrate' && !/^(?!0x)\+?\.?\d/i.test(values[0] ?? '');
  });
}
