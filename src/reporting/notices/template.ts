/**
 * Parses and fills notice templates. The first line is the subject, and the rest is the text. `{name}` stands for a value, and a doubled
 * brace for the brace itself. A line is left out if the notice lacks one of its values.
 */

import type { NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import { safeLines, safeText } from '#base/safe-text.js';
import { variablesOf, type Values } from './variables.js';

const MAX_SUBJECT = 200;

type Part = string | { readonly variable: string };
export type Template = readonly (readonly Part[])[];

export interface Message {
  readonly subject: string;
  readonly text: string;
}

export class TemplateError extends Error {
  override readonly name = 'TemplateError';
  readonly line: number;

  constructor(line: number, problem: string) {
    super(`line ${line}: ${problem}`);
    this.line = line;
  }
}

/** @throws TemplateError for a variable that a notice of this kind never has */
export function parseTemplate(kind: NoticeKind, text: string): Template {
  const known = variablesOf(kind);
  const lines = text
    .replace(/^\uFEFF/, '')
    .replace(/\r\n?/g, '\n')
    .trim()
    .split('\n');
  if ((lines[0] ?? '') === '') throw new TemplateError(1, 'the first line is the subject, and is empty');
  if (lines.length === 1) throw new TemplateError(1, 'there is nothing below the subject');
  return lines.map((line, i) => partsOf(line, i + 1, known));
}

/** Stricter than `parseTemplate`, which must still read every text on record. @throws TemplateError */
export function checkNewTemplate(kind: NoticeKind, text: string): void {
  parseTemplate(kind, text);
  const at = text.split('\n').findIndex((line) => /｛\s*[a-zａ-ｚ]+\s*｝/i.test(line));
  if (at >= 0) throw new TemplateError(at + 1, 'the braces of a value are full-width; write { and }');
}

function partsOf(line: string, number: number, known: readonly string[]): readonly Part[] {
  const parts = line.split(/(\{\{|\}\}|\{[^{}]*\}|[{}])/).filter((part) => part !== '');
  return parts.map((part): Part => {
    if (part === '{{' || part === '}}') return part.charAt(0);
    if (part === '{' || part === '}')
      throw new TemplateError(number, `a single "${part}"; write "${part}${part}" for the character itself`);
    if (!part.startsWith('{')) return part;
    const variable = part.slice(1, -1).trim();
    if (known.includes(variable)) return { variable };
    const remedy = `use one of ${known.map((name) => `{${name}}`).join(', ')}`;
    throw new TemplateError(number, `there is no {${variable}} in a notice of this kind; ${remedy}`);
  });
}

export function fill(template: Template, values: Values): Message {
  const lines = template.map((parts) => lineOf(parts, values));
  const [subject = ''] = lines;
  const text = lines.slice(1).filter((line) => line !== null);
  return {
    // The subject must be a single line, whatever the values contain.
    subject: oneLine(subject ?? '')
      .slice(0, MAX_SUBJECT)
      .replace(/\p{Surrogate}$/u, ''),
    text: `${safeLines(text.join('\n'))
      .replace(/\n{3,}/g, '\n\n')
      .trim()}\n`,
  };
}

function lineOf(parts: readonly Part[], values: Values): string | null {
  let line = '';
  for (const part of parts) {
    const value = typeof part === 'string' ? part : values[part.variable];
    if (value === undefined) return null;
    // A line break in a name could pass for a line of the notice. Only these values have several lines.
    line += typeof part === 'string' || ['words', 'changes'].includes(part.variable) ? value : oneLine(value);
  }
  return line;
}

/** Sanitises untrusted text for use within one line. */
export const oneLine = (text: string): string => safeText(text).trim();

/** Sanitises untrusted text that may have several lines. */
export const severalLines = (text: string): string =>
  safeLines(text).split('\n').map(oneLine).join('\n').trim();
