/**
 * Makes an altered build for tests: a copy of the compiled program in which given expressions are replaced. The shipped program therefore
 * needs no test switches.
 *
 * If the text to replace is not found, the build fails, so that an alteration cannot silently lose its effect. Export each alteration from
 * a file in test/support, such as alterations.ts. A quick test then notices when the alteration no longer matches the code.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = process.cwd();

export interface Alteration {
  /** Compiled file below dist/. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface AlteredBuild {
  /** Holds `dist`. */
  readonly directory: string;
  readonly taad: string;
  remove(): void;
}

/** Applies an alteration to the text of a compiled file. @throws unless the text to replace occurs exactly once */
export function altered(text: string, { file, find, replace }: Alteration): string {
  const times = text.split(find).length - 1;
  if (times !== 1) throw new Error(`${file} holds "${find}" ${times} times, not once`);
  return text.replace(find, () => replace);
}

export const compiledText = (file: string): string => readFileSync(join(root, 'dist', file), 'utf8');

/** Applies the alterations in their order. @returns the new text of each altered file */
export function alteredTexts(alterations: readonly Alteration[]): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const each of alterations)
    texts.set(each.file, altered(texts.get(each.file) ?? compiledText(each.file), each));
  return texts;
}

/** @param parts folders below dist/ that the copy consists of */
export function alteredBuild(
  alterations: readonly Alteration[],
  parts: readonly string[] = ['src', 'cmd'],
): AlteredBuild {
  // First, so that an alteration that no longer fits the code leaves no directory behind.
  const texts = alteredTexts(alterations);
  const directory = mkdtempSync(join(tmpdir(), 'taa-build-'));
  const filter = (path: string): boolean => !/\.(map|d\.ts)$/.test(path);
  for (const part of parts)
    cpSync(join(root, 'dist', part), join(directory, 'dist', part), { recursive: true, filter });
  cpSync(join(root, 'package.json'), join(directory, 'package.json'));
  for (const name of ['proto', 'node_modules']) symlinkSync(join(root, name), join(directory, name));
  for (const [file, text] of texts) writeFileSync(join(directory, 'dist', file), text);
  // A node runs joined into a few files, which must have the alterations too.
  if (parts.includes('cmd') && texts.size > 0) {
    cpSync(join(root, 'scripts'), join(directory, 'scripts'), { recursive: true });
    execFileSync(process.execPath, [join(directory, 'scripts', 'join-programs.js'), '--only-taad']);
  }
  return {
    directory,
    taad: join(directory, 'dist', 'cmd', 'taad.js'),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
