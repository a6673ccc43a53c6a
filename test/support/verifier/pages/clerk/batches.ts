/** Generates the batches of files that a clerk gives to the verification page, with his mistakes. */

import type { Mailbox } from './clerk.js';
import type { Delivery, Item } from './deliveries.js';
import { Desk, type Taken } from './desk.js';

export interface Mistake {
  readonly delivery: Delivery;
  readonly item: Item;
  readonly kind: string;
}

export interface Batch {
  readonly deliveries: readonly Delivery[];
  readonly mistakes: readonly Mistake[];
  readonly way: keyof typeof ways;
}

/** As a browser saves the second `invoice.txt.tsr`: `invoice.txt (1).tsr`. */
const downloaded = (name: string, position: number): string =>
  position === 0 ? name : name.replace(/(?=\.\w+$)/, ` (${position})`);

const renamed = (
  deliveries: readonly (readonly Taken[])[],
  rename: (name: string, position: number) => string,
): readonly Taken[] =>
  deliveries.flatMap((files, position) =>
    files.map((file) => ({ ...file, name: rename(file.name, position) })),
  );

type Choices = readonly (readonly Taken[])[];

/** How the files of the deliveries become choices. Except with `own names`, each document is called `invoice`. */
export const ways = {
  'own names': (deliveries) => [deliveries.flat()],
  'one supplier at a time': (deliveries) => deliveries,
  'one file at a time': (deliveries) => deliveries.flat().map((file) => [file]),
  'one drag from the results of a search': (deliveries) => [deliveries.flat()],
  'one drag from the downloads': (deliveries) => [renamed(deliveries, downloaded)],
  'a folder for each supplier': (deliveries) => [
    renamed(deliveries, (name, position) => `in/${position}/${name}`),
  ],
} as const satisfies Record<string, (deliveries: Choices) => Choices>;

export const possibleMistakes = (delivery: Delivery): readonly Mistake[] =>
  delivery.items.flatMap((item) => Object.keys(item.mistakes).map((kind) => ({ delivery, item, kind })));

export function describeBatch({ deliveries, mistakes, way }: Batch): string {
  const describe = (delivery: Delivery): string => {
    const own = mistakes.filter((one) => one.delivery === delivery);
    return [delivery.title, ...own.map(({ item, kind }) => `${item.name} ${kind}`)].join(', ');
  };
  return `${way}: ${deliveries.map(describe).join('; ')}`;
}

export function mailboxOf({ deliveries, way }: Batch): Mailbox {
  const take: Mailbox['take'] = (delivery, item) => {
    const stem = way === 'own names' ? `order-${deliveries.indexOf(delivery)}` : 'invoice';
    return { delivery, item, part: item.part, name: item.name.replace('STEM', stem), bytes: item.bytes };
  };
  return { deliveries, take };
}

export async function giveBatch(batch: Batch): Promise<Desk> {
  const { take } = mailboxOf(batch);
  const filesOf = (delivery: Delivery): readonly Taken[] =>
    delivery.items.flatMap((item) => {
      const mistake = batch.mistakes.find((one) => one.delivery === delivery && one.item === item);
      const instead = mistake && item.mistakes[mistake.kind];
      return instead === null ? [] : { ...take(delivery, item), ...instead };
    });
  let desk = new Desk();
  for (const choice of ways[batch.way](batch.deliveries.map(filesOf))) desk = await desk.give(choice);
  return desk;
}
