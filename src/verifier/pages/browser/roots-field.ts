// A field of the verification page for root certificates. Its files add up, are listed, and can be removed.

import { abridged } from '../../documents/output/summary.js';
import type { DocumentFile } from '../../documents/source.js';
import { readRootChoice, withRootFiles, type RefusedRootFile, type RootFile } from '../roots.js';
import { requireElement } from './drawing.js';
import { fileItem } from './file-list.js';

export class RootsField {
  readonly input: HTMLInputElement;
  /** Files that are dropped here belong to this field. */
  readonly area: HTMLElement;
  readonly #onRemoval: () => void;
  #files: readonly RootFile[] = [];

  constructor(input: HTMLInputElement, onRemoval: () => void) {
    this.input = input;
    this.area = requireElement(`#${input.id}-field`);
    this.#onRemoval = onRemoval;
  }

  get files(): readonly RootFile[] {
    return this.#files;
  }

  /** @returns the first file that holds no root. If there is one, nothing was added */
  async add(chosen: readonly DocumentFile[], dropped: AbortSignal): Promise<RefusedRootFile | null> {
    const choice = await readRootChoice(chosen);
    if ('reason' in choice) return choice;
    if (!dropped.aborted) this.#setFiles(withRootFiles(this.#files, choice));
    return null;
  }

  clear(): void {
    this.#setFiles([]);
  }

  /** Opens the options around the field, and moves the focus to the field's button. */
  reveal(): void {
    this.area.closest('details')?.setAttribute('open', '');
    this.input.focus({ preventScroll: true });
    this.area.scrollIntoView({ block: 'nearest' });
  }

  draw(): void {
    const items = this.#files.map((file) => {
      const label = abridged(file.roots.map(({ subjectName }) => subjectName.label));
      return fileItem({ kind: 'roots', label, name: file.name }, () => this.#remove(file));
    });
    requireElement('ul', this.area).replaceChildren(...items);
  }

  #remove(file: RootFile): void {
    this.#setFiles(this.#files.filter((other) => other !== file));
    this.input.focus();
    this.#onRemoval();
  }

  #setFiles(files: readonly RootFile[]): void {
    this.#files = files;
    this.draw();
  }
}
