/**
 * Finds a stamp file of a period that bears a document's name, in any folder, and does not match it. Whoever
 * edits a document and stamps it again chooses its new date, so the old stamp keeps the document in its period.
 *
 * Names repeat in honest folders too. So such a stamp file is ignored in two cases:
 *
 * - It matches another file of that name, which lies nearer to it than the document does.
 * - A stamp file of the same name matches the document, and lies nearer to the ignored one than the document
 *   does. For example, `tokens/01/a.txt.tsr` shields `docs/01/a.txt` from `tokens/02/a.txt.tsr`.
 */

import type { TaiNs } from '#base/time/types.js';
import type { Link } from '../matching/detached.js';
import type { Matches } from '../matching/matches.js';
import type { StampGroup } from '../matching/search.js';
import { baseName, cached, foldersAround, stemsOf, unnumberedPath, withoutExtension } from '../names.js';
import type { DocumentFile } from '../source.js';

export interface NamedStamp {
  readonly stampFile: string;
  readonly at: TaiNs;
}

/** What the matching stamp files of one name occupy. */
interface Places {
  /** Distinguishes it in the keys of a cache. */
  readonly id: number;
  /** Their paths, and all folders around them. */
  readonly paths: Set<string>;
}

type Containers = Matches['containers'];

const stemOf = ({ name }: DocumentFile): string => unnumberedPath(withoutExtension(baseName(name)));

/** A packed file says nothing about a stamp file outside its ZIP file, because anybody may have sent it. */
const isMatchOfItsName = (
  { stampFile, document, hashed, container }: Link,
  containers: Containers,
): boolean =>
  hashed !== null &&
  stemsOf(unnumberedPath(baseName(document.name))).has(stemOf(stampFile)) &&
  [undefined, container].includes(containers.get(document));

export class NamedStamps {
  /** By stem, then by each folder around the stamp file, and then by the entry of that folder that holds it. */
  readonly #stamps = new Map<string, Map<string, Map<string, NamedStamp>>>();
  readonly #places = new Map<StampGroup, Map<string, Places>>();
  #placeCount = 0;
  /** Thousands of identical files may have the same stamp files to go through. */
  readonly #found = new Map<string, readonly NamedStamp[]>();
  readonly #groups: Matches['groups'];

  constructor({ stampFiles, explained, groups, containers }: Matches, isWithin: (time: TaiNs) => boolean) {
    this.#groups = groups;
    for (const { file, times, links } of stampFiles.values()) {
      const at = times.find(isWithin);
      if (at === undefined || explained.has(file)) continue;
      const byFolder = cached(this.#stamps, stemOf(file), () => new Map<string, Map<string, NamedStamp>>());
      const matched = links
        .filter((link) => isMatchOfItsName(link, containers))
        .map(({ document }) => document.name);
      let entry = file.name;
      for (const folder of foldersAround(file.name)) {
        cached(byFolder, folder, () => new Map<string, NamedStamp>()).set(entry, {
          stampFile: file.name,
          at,
        });
        if (matched.some((name) => name.startsWith(folder))) break;
        entry = folder;
      }
    }
  }

  findFor(document: DocumentFile): NamedStamp | undefined {
    for (const stem of stemsOf(unnumberedPath(baseName(document.name)))) {
      const found = this.#findByStem(document, stem);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #findByStem(document: DocumentFile, stem: string): NamedStamp | undefined {
    const byFolder = this.#stamps.get(stem);
    if (byFolder === undefined) return undefined;
    const matching = (this.#groups.get(document) ?? []).flatMap(
      (group) => this.#placesOf(group).get(stem) ?? [],
    );
    for (const folder of foldersAround(document.name)) {
      const key = JSON.stringify([stem, folder, matching.map(({ id }) => id)]);
      const [stamp] = cached(this.#found, key, () => firstUnshielded(byFolder.get(folder), matching));
      if (stamp !== undefined) return stamp;
    }
    return undefined;
  }

  #placesOf(group: StampGroup): ReadonlyMap<string, Places> {
    return cached(this.#places, group, () => {
      const byStem = new Map<string, Places>();
      for (const { stampFile } of group) {
        const { paths } = cached(byStem, stemOf(stampFile), () => ({
          id: this.#placeCount++,
          paths: new Set<string>(),
        }));
        for (const path of [stampFile.name, ...foldersAround(stampFile.name)]) paths.add(path);
      }
      return byStem;
    });
  }
}

function firstUnshielded(
  byEntry: ReadonlyMap<string, NamedStamp> | undefined,
  matching: readonly Places[],
): readonly NamedStamp[] {
  for (const [entry, stamp] of byEntry ?? [])
    if (!matching.some(({ paths }) => paths.has(entry))) return [stamp];
  return [];
}
