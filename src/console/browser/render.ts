/** Reconciles the DOM with a view tree. Elements are reused where possible, which preserves focus, selection and typed text. */

import { flat, type Attributes, type Child, type Tag } from '../view/html.js';
import { drawPlot } from './plot.js';

const SVG = 'http://www.w3.org/2000/svg';
const notAttributes = ['key', 'onClick', 'onInput', 'onFile', 'onSubmit', 'plot'];

/** The tag from which each element was last rendered. */
const madeFrom = new WeakMap<Node, Tag>();

export function render(parent: Element, view: Child): void {
  const unused = new Map<string, ChildNode[]>();
  for (const node of [...parent.childNodes].reverse()) {
    const kind = kindOfNode(node);
    const same = unused.get(kind);
    if (same === undefined) unused.set(kind, [node]);
    else same.push(node);
  }
  const pairs = flat(view).map((wanted) => [wanted, unused.get(kindOf(wanted))?.pop()] as const);
  // Unused nodes are removed first, so that the others need not move: moving an element loses its focus.
  for (const node of [...unused.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const [wanted, found] of pairs) {
    const node = found ?? create(parent, wanted);
    if (node === next) next = node.nextSibling;
    else parent.insertBefore(node, next);
    if (typeof wanted !== 'string') update(node as Element, wanted);
    else if (node.nodeValue !== wanted) node.nodeValue = wanted;
  }
}

const kindOf = (child: Tag | string): string =>
  typeof child === 'string'
    ? ''
    : `${child.name} ${child.attributes.key ?? ''} ${'plot' in child.attributes}`;

/** A browser's translation puts elements of its own in the place of texts. No view wants their kind, so they make way for fresh texts. */
function kindOfNode(node: Node): string {
  const made = node instanceof Text ? node.data : madeFrom.get(node);
  return made === undefined ? 'foreign' : kindOf(made);
}

/** Whether both tags hold the same texts, and nothing else. */
function haveSameText(before: Tag, wanted: Tag): boolean {
  const shown = flat(before.children);
  const children = flat(wanted.children);
  return (
    shown.length === children.length &&
    children.every((child, position) => typeof child === 'string' && child === shown[position])
  );
}

function create(parent: Element, wanted: Tag | string): ChildNode {
  if (typeof wanted === 'string') return document.createTextNode('');
  const isSvg = wanted.name === 'svg' || parent.namespaceURI === SVG;
  return isSvg ? document.createElementNS(SVG, wanted.name) : document.createElement(wanted.name);
}

function update(element: Element, wanted: Tag): void {
  const last = madeFrom.get(element);
  const before: Attributes = last?.attributes ?? {};
  const { attributes } = wanted;
  madeFrom.set(element, wanted);
  for (const name of Object.keys({ ...before, ...attributes }))
    if (before[name] !== attributes[name] && !notAttributes.includes(name))
      set(element, name, attributes[name]);
  // A text that is still true keeps its translation, which would otherwise flicker with each refresh.
  const isCurrent = last !== undefined && haveSameText(last, wanted);
  if (attributes.plot !== undefined) drawPlot(element as HTMLElement, attributes.plot);
  else if (!isCurrent) render(element, wanted.children);
}

function set(element: Element, name: string, value: Attributes[string]): void {
  const text =
    typeof value === 'string' || typeof value === 'number' ? String(value) : value === true ? '' : null;
  if (text === null) element.removeAttribute(name);
  else element.setAttribute(name, text);
  // Once the user has edited a field, its attributes no longer control what it shows.
  if (element instanceof HTMLInputElement && name === 'value' && element.value !== text)
    element.value = text ?? '';
  if (element instanceof HTMLInputElement && name === 'checked') element.checked = text !== null;
  if (element instanceof HTMLOptionElement && name === 'selected') element.selected = text !== null;
}

/** Finds the named handler on the event's target or its nearest ancestor. */
function handlerOf<Name extends 'onClick' | 'onInput' | 'onFile' | 'onSubmit'>(event: Event, name: Name) {
  return event
    .composedPath()
    .map((target) => madeFrom.get(target as Node)?.attributes[name])
    .find((handler) => handler !== undefined);
}

document.addEventListener('click', (event) => handlerOf(event, 'onClick')?.());
document.addEventListener('input', (event) => {
  const { type, checked, value, files } = event.target as HTMLInputElement;
  if (files?.[0] !== undefined) handlerOf(event, 'onFile')?.(files[0]);
  handlerOf(event, 'onInput')?.(type === 'checkbox' ? String(checked) : value);
});
document.addEventListener('submit', (event) => {
  event.preventDefault();
  const values = [...new FormData(event.target as HTMLFormElement)];
  handlerOf(
    event,
    'onSubmit',
  )?.(Object.fromEntries(values.map(([name, value]) => [name, typeof value === 'string' ? value : ''])));
});
