/** The state of a saved verification page, which a clerk changes. The page's code runs in this process. */

import { contentKey } from '#base/caches/remember.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import type { Banner } from '#verifier/pages/banner/banner.js';
import { bannerOfDocuments } from '#verifier/pages/banner/documents.js';
import { checkOnPage, type PageRecord } from '#verifier/pages/checking.js';
import { readGivenFile, withClaimedDocuments, type PageFile } from '#verifier/pages/given-files.js';
import { answerRequest } from '#verifier/pages/outcome.js';
import { readRootChoice, trustedRootsIn, withRootFiles, type RootFile } from '#verifier/pages/roots.js';
import { withFiles } from '#verifier/pages/same-names.js';
import { requireBrief, savedPage } from '../banners.js';
import type { Delivery, Item, World } from './deliveries.js';

/** A file in the clerk's hands. The clerk remembers as which item of which delivery he took it. */
export interface Taken extends Pick<Item, 'part' | 'name' | 'bytes'> {
  readonly delivery: Delivery;
  readonly item: Item;
}

const origins = new WeakMap<DocumentFile['open'], Taken>();

function fileOf(taken: Taken): DocumentFile {
  const open = () => Promise.resolve(bytesSource(taken.bytes));
  origins.set(open, taken);
  return { name: taken.name, open };
}

/** It never changes. Each action gives a new desk. */
export class Desk {
  readonly #files: readonly PageFile[];
  readonly #roots: readonly RootFile[];

  constructor(files: readonly PageFile[] = [], roots: readonly RootFile[] = []) {
    this.#files = files;
    this.#roots = roots;
  }

  /** Equal for two desks with the same files. Only the names of documents and stamps matter. */
  get contents(): string {
    const files = [...this.taken].map(([name, { part, bytes }]) =>
      part === 'document' || part === 'token' ? name + contentKey(bytes) : contentKey(bytes),
    );
    return JSON.stringify([files.sort(), this.#roots.map(({ bytes }) => contentKey(bytes))]);
  }

  /** The files, by the names that the page shows. */
  get taken(): ReadonlyMap<string, Taken> {
    return new Map(this.#files.map(({ name, open }) => [name, origins.get(open) as Taken]));
  }

  /** Gives each root to the field for roots, and the other files in one choice. */
  async give(choice: readonly Taken[]): Promise<Desk> {
    let roots = this.#roots;
    for (const root of choice.filter(({ part }) => part === 'root')) {
      const read = await readRootChoice([fileOf(root)]);
      if (!('reason' in read)) roots = withRootFiles(roots, read);
    }
    const added = choice.filter(({ part }) => part !== 'root').map(fileOf);
    return new Desk(await withFiles(this.#files, await Promise.all(added.map(readGivenFile))), roots);
  }

  remove(names: readonly string[]): Desk {
    return new Desk(
      this.#files.filter(({ name }) => !names.includes(name)),
      this.#roots,
    );
  }

  /** Presses "Start again", and chooses the same roots again. */
  startAgain(): Desk {
    return new Desk([], this.#roots);
  }

  /** Takes the steps of check-page.ts. */
  async check({ genesis, now }: World): Promise<{ readonly record: PageRecord; readonly banner: Banner }> {
    const checkedAt = taiFromDate(now.getTime());
    const trust = trustedRootsIn(this.#roots);
    const files = await withClaimedDocuments(this.#files);
    const outcome = answerRequest(
      { files, builtIn: { genesis }, at: '', published: '', ...trust },
      checkedAt,
    );
    if (outcome.is !== 'documents') throw new Error(`the page sees no documents: ${outcome.is}`);
    const period = { checkedAt, from: null, until: null };
    const { trusted, distrust } = outcome;
    const { record } = await checkOnPage({ files: this.#files, trusted, pools: null, ...period, ...trust });
    return { record, banner: requireBrief(bannerOfDocuments(record, distrust, savedPage)) };
  }
}
