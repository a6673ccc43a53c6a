/** The title that `taactl practice publish` gives to the entry of the TAA policy. Apply does not use this file. */

/** Stored entries are recognised by this exact text. It has both languages, because an entry has only one title. */
const PREFIX = '運用規程 TAA policy ';

export const policyTitle = (version: number): string => `${PREFIX}${version}`;

/** Null for a title that a person wrote. */
export function versionInPolicyTitle(title: string): number | null {
  const digits = title.slice(PREFIX.length);
  return title.startsWith(PREFIX) && /^\d+$/.test(digits) ? Number(digits) : null;
}
