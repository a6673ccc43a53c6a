/**
 * Chooses the language of a command's output. TAACTL_LANGUAGE is a person's preference, so it changes only the text that a person reads on
 * the terminal. JSON, YAML, CSV and files follow `--language` alone, and LANG is never read: a script gets the same bytes whoever runs it.
 */

import { languages, type Language } from '#base/language.js';
import { warnerOf, type GlobalFlags, type Session } from './settings.js';

const DEFAULT_LANGUAGE: Language = 'en';

interface LanguageFlags extends Pick<GlobalFlags, 'output'> {
  readonly language?: Language | undefined;
  readonly csv?: boolean | undefined;
}

/** The --language of a command that calls `terminalLanguage`. It has no default, because a default would hide that the flag was left out. */
export const languageOption = (describe: string) =>
  ({ choices: languages, describe: `${describe}; default: TAACTL_LANGUAGE on the terminal, or en` }) as const;

/** The language of the files that a command writes. */
export const fileLanguage = ({ language }: LanguageFlags): Language => language ?? DEFAULT_LANGUAGE;

/** The language of what a command prints. An unknown TAACTL_LANGUAGE gives a warning, and never keeps a command from running. */
export function terminalLanguage(flags: LanguageFlags, session: Session): Language {
  const isForPrograms = flags.output === 'json' || flags.output === 'yaml' || flags.csv === true;
  const preference = session.environment['TAACTL_LANGUAGE']?.trim() ?? '';
  if (flags.language !== undefined || isForPrograms || preference === '') return fileLanguage(flags);

  // People copy the value of LANG, such as ja_JP.UTF-8.
  const [code] = preference.toLowerCase().split(/[-_.]/);
  const language = languages.find((known) => known === code);
  if (language === undefined)
    warnerOf(session)(`TAACTL_LANGUAGE=${preference} is ignored; set it to ${languages.join(' or ')}`);
  return language ?? DEFAULT_LANGUAGE;
}
