/**
 * What a page looks like, as plain data: ../browser/render.ts brings the document into line with it. Nothing here is ever parsed as
 * HTML, so a text cannot become anything else.
 */

import type { Plot } from './plot.js';

export interface Behaviour {
  /** Tells an element from its siblings, so that it keeps the focus when they change. */
  readonly key?: string;
  readonly onClick?: () => void;
  readonly onInput?: (value: string) => void;
  /** Of a form: the values of its fields by name. */
  readonly onSubmit?: (values: Readonly<Record<string, string>>) => void;
  /** Drawn inside the element, in the place of children. */
  readonly plot?: Plot;
}

/** An attribute that is false or undefined is left out. */
export type Attributes = Behaviour & {
  readonly [name: string]: string | number | boolean | undefined | Behaviour[keyof Behaviour];
};

export interface Tag {
  readonly name: string;
  readonly attributes: Attributes;
  readonly children: readonly (Tag | string)[];
}

export type Child = Tag | string | number | null | false | readonly Child[];

export function flat(child: Child): readonly (Tag | string)[] {
  if (child === null || child === false) return [];
  if (typeof child !== 'object') return [String(child)];
  return 'name' in child ? [child] : child.flatMap(flat);
}

export function h(name: string, attributes: Attributes = {}, ...children: readonly Child[]): Tag {
  const { href } = attributes;
  if (typeof href === 'string' && !href.startsWith('#')) throw new Error('a link must stay in the console');
  return { name, attributes, children: flat(children) };
}

/**
 * A text that somebody else wrote. Its direction must not reach its neighbours; marks that could end an isolation get a box of their own.
 */
export const theirs = (text: string): Tag =>
  h('bdi', { class: /[\u202a-\u202e\u2066-\u2069\u2029]/.test(text) && 'boxed' }, text);

export const textOf = (child: Child): string =>
  flat(child)
    .map((each) => (typeof each === 'string' ? each : textOf(each.children)))
    .join('');

export type Params = Readonly<Record<string, string | number>>;

export function address(page: string, params: Params = {}): string {
  const query = new URLSearchParams(
    Object.entries(params).map(([name, value]): [string, string] => [name, String(value)]),
  ).toString();
  return `#/${page}${query === '' ? '' : `?${query}`}`;
}
